package io.distsync.benchmarks.event;

import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** One way to append numbered events to streams. Thread-safe. */
interface Journal extends AutoCloseable {

    /** Appends one event and waits for the acknowledgement. */
    void append(String stream, ItemAdded event);

    /** Reads the number of events in the stream from the store. */
    long length(String stream);

    @Override
    void close();

    /** Assigns each thread to one of the nodes. */
    static Journal of(List<EventStore<ItemAdded>> nodes) {
        AtomicInteger threads = new AtomicInteger();
        ThreadLocal<EventStore<ItemAdded>> store =
                ThreadLocal.withInitial(() -> nodes.get(threads.getAndIncrement() % nodes.size()));
        return new Journal() {
            @Override
            public void append(String stream, ItemAdded event) {
                store.get().append(stream, Expected.any(), List.of(event));
            }

            @Override
            public long length(String stream) {
                return nodes.get(0).version(stream);
            }

            @Override
            public void close() {
                nodes.forEach(EventStore::close);
            }
        };
    }
}
