package io.distsync.boot.docs;

import io.distsync.lock.SyncLocks;
import java.time.Duration;
import org.springframework.stereotype.Service;

/** An example of docs/recipes/locks.md. */
@Service
class OrderRefunds {

    private final SyncLocks locks;

    OrderRefunds(SyncLocks locks) {
        this.locks = locks;
    }

    String refund(String id) {
        return locks.withLock("order:" + id, Duration.ofSeconds(5), grant -> {
            return "refunded " + id; // your work
        });
    }
}
