package io.distsync.boot.web;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.version.Version;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

/** An application that serves streams and versions with the release on its class path. It must use only the API of release 0.4.0. */
@RestController
@EnableAutoConfiguration
class BrowserApplication {

    static final String LISTENING = "Listening on port ";

    enum Source {
        STATE,
        ENTRY,
        PREFIX,
        MAP,
        FILTERED_MAP
    }

    private final SyncService service;

    BrowserApplication(SyncService service) {
        this.service = service;
    }

    /** Runs until standard input ends. */
    public static void main(String[] arguments) throws IOException {
        try (ConfigurableApplicationContext context = SpringApplication.run(BrowserApplication.class, arguments)) {
            System.out.println(LISTENING + context.getEnvironment().getProperty("local.server.port") + ".");
            System.in.read();
        }
    }

    static Topic<String> topic(String name) {
        return Topic.of(name, String.class).withInitial(() -> "initial");
    }

    @GetMapping("/libraries")
    List<String> libraries() {
        return Stream.of(SyncService.class, SyncStream.class)
                .map(type ->
                        type.getProtectionDomain().getCodeSource().getLocation().toString())
                .toList();
    }

    @GetMapping("/streams/{name}/{source}")
    SyncStream<String> stream(@PathVariable String name, @PathVariable Source source) {
        SyncMap<String> map = service.map(topic(name));
        return switch (source) {
            case STATE -> SyncStream.of(service.sync(topic(name)));
            case ENTRY -> SyncStream.ofEntry(map, "a/1");
            case PREFIX -> SyncStream.ofPrefix(map, "a/");
            case MAP -> SyncStream.of(map);
            case FILTERED_MAP -> SyncStream.of(map).filter((key, value) -> !key.equals("a/2"));
        };
    }

    @GetMapping("/versions/{epoch}/{revision}/{link}")
    ResponseEntity<Version> write(@PathVariable long epoch, @PathVariable long revision, @PathVariable long link) {
        Version version = new Version(epoch, revision, link);
        return ResponseEntity.ok().eTag(version.toString()).body(version);
    }

    @GetMapping("/versions/header")
    String readHeader(@RequestHeader("If-Match") Version version) {
        return numbers(version);
    }

    @PostMapping("/versions/json")
    String readJson(@RequestBody Version version) {
        return numbers(version);
    }

    static String numbers(Version version) {
        return version.epoch() + "/" + version.revision() + "/" + version.link();
    }
}
