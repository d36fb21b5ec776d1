package io.distsync.modes;

import io.distsync.MapEntry;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.web.SyncStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

/** Adds a streamed map to a {@link ShopApplication}. */
@RestController
class ShelfController {

    static final String RESUMES = "A page resumes: ";

    private final SyncMap<String> shelf;
    private final SyncBackend backend;

    ShelfController(SyncService sync, SyncBackend backend) {
        this.shelf = sync.map(Topic.of("shelf", String.class));
        this.backend = backend;
    }

    @GetMapping(path = "/", produces = "text/html")
    String page() {
        return "<title>Shelf</title>";
    }

    @GetMapping("/stream/{page}")
    SyncStream<String> stream(@PathVariable String page, @RequestHeader("Last-Event-ID") Optional<String> id) {
        id.ifPresent(position -> System.out.println(RESUMES + page + " after " + position));
        return SyncStream.of(shelf);
    }

    @PutMapping("/shelf/{number}")
    void write(@PathVariable int number) {
        shelf.commit(commit -> commit.put("last", String.valueOf(number))
                .put("item" + number, "new")
                .delete("item" + number / 2));
    }

    /** With small contents, {@code follow.js} would abandon a slow resume. */
    @PutMapping("/shelf")
    void fill() {
        shelf.put("large", "x".repeat(100_000));
    }

    @GetMapping("/shelf")
    Map<String, String> stored() {
        return shelf.readAllAsync("").join().entries().stream()
                .collect(Collectors.toMap(MapEntry::key, MapEntry::value));
    }

    @GetMapping("/libraries")
    List<String> libraries() {
        return Stream.of(SyncService.class, SyncStream.class, backend.getClass())
                .map(type ->
                        type.getProtectionDomain().getCodeSource().getLocation().getPath())
                .toList();
    }
}
