package io.distsync.presence.docs;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.web.SyncStream;
import java.time.Duration;
import java.time.Instant;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class PresenceController {
    private final SyncMap<Instant> lastSeen;

    PresenceController(SyncService sync) {
        lastSeen = sync.map(Topic.of("online", Instant.class));
    }

    @GetMapping("/online")
    SyncStream<Instant> online() {
        return SyncStream.of(lastSeen);
    }

    @PutMapping("/online/{name}")
    void stay(@PathVariable String name) {
        lastSeen.put(name, Instant.now(), LeaseOptions.ttl(Duration.ofSeconds(90)));
    }

    @DeleteMapping("/online/{name}")
    void leave(@PathVariable String name) {
        lastSeen.remove(name);
    }
}
