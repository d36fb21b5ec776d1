package io.distsync.boot.docs;

import io.distsync.semaphore.SyncSemaphore;
import io.distsync.semaphore.SyncSemaphores;
import java.time.Duration;
import org.springframework.stereotype.Service;

/** An example of docs/recipes/semaphores-and-counters.md. */
@Service
class OrderExports {

    private final SyncSemaphore exports;

    OrderExports(SyncSemaphores semaphores) {
        this.exports = semaphores.semaphore("exports", 4);
    }

    String export(String id) {
        return exports.withPermit(Duration.ofSeconds(10), permit -> {
            return "exported " + id; // your work
        });
    }
}
