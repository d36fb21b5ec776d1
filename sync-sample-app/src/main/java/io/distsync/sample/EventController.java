package io.distsync.sample;

import io.distsync.DistributedSync;
import io.distsync.boot.web.SyncStream;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Streams the shared state to browsers as server-sent events. */
@RestController
final class EventController {

    private final DistributedSync<AppState> state;

    EventController(DistributedSync<AppState> state) {
        this.state = state;
    }

    @GetMapping("/api/events")
    SyncStream<AppState> events() {
        return SyncStream.of(state);
    }
}
