package io.distsync.boot.docs;

import io.distsync.counter.SyncCounter;
import io.distsync.counter.SyncCounters;
import org.springframework.stereotype.Service;

/** An example of docs/recipes/semaphores-and-counters.md. */
@Service
class OrderNumbers {

    private final SyncCounter orders;

    OrderNumbers(SyncCounters counters) {
        this.orders = counters.counter("orders");
    }

    long next() {
        return orders.increment();
    }
}
