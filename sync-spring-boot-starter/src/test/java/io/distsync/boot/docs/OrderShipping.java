package io.distsync.boot.docs;

import io.distsync.boot.SyncLocked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Service;

/** An example of docs/recipes/locks.md. */
@Service
class OrderShipping {

    private static final Logger log = LoggerFactory.getLogger(OrderShipping.class);

    @SyncLocked("order:#{#id}")
    public void ship(String id) {
        log.info("Shipping order {}", id); // your work
    }
}
