package io.distsync.benchmarks.event;

/** One way to append numbered events to streams. Thread-safe. */
public interface Journal {

    /** Appends one event and waits for the acknowledgement. */
    void append(String stream, ItemAdded event);

    /** Reads the number of events in the stream from the store. */
    long length(String stream);
}
