package io.distsync.benchmarks.event;

import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import java.util.List;

/** One way to append numbered events to streams. Thread-safe. */
interface Journal extends AutoCloseable {

    /** Appends one event and waits for the acknowledgement. */
    void append(String stream, ItemAdded event);

    /** Reads the number of events in the stream from the store. */
    long length(String stream);

    @Override
    void close();

    static Journal of(EventStore<ItemAdded> store) {
        return new Journal() {
            @Override
            public void append(String stream, ItemAdded event) {
                store.append(stream, Expected.any(), List.of(event));
            }

            @Override
            public long length(String stream) {
                return store.version(stream);
            }

            @Override
            public void close() {
                store.close();
            }
        };
    }
}
