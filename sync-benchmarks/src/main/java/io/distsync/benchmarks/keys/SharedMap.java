package io.distsync.benchmarks.keys;

import io.distsync.benchmarks.state.AppState;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** One node's access to a map whose values are each an {@link AppState} as JSON. Any thread may increment. */
public interface SharedMap {

    /** The first value of each entry. It has 100 bytes. */
    String INITIAL = new AppState(0, "n".repeat(77)).toJson();

    /** The largest number of entries that {@link #putAll} receives. */
    int CHUNK = 250;

    /** Creates entries before the measurement. */
    void putAll(Map<String, String> entries);

    /** Fills the node's copy of the map before the measurement, if the contender has one. */
    default void preload(List<String> keys) {}

    /** Increments the counter of an existing entry, and waits until the store has the new value. */
    void increment(String key);

    /** As {@link #increment(String)}, but each run of the update function first does the work. */
    default void increment(String key, Runnable work) {
        throw new UnsupportedOperationException("This contender has no slow functions");
    }

    /** Increments the counters of two existing entries atomically, as a transfer changes two accounts. */
    default void transfer(String from, String to) {
        throw new UnsupportedOperationException("This contender has no transfers");
    }

    /** Reads all values from the store. */
    Collection<String> fetchAll();

    /** Registers a listener for each new counter of the map's only entry, and waits until it is subscribed. */
    default void listen(String key, LongConsumer listener) {
        throw new UnsupportedOperationException("This contender has no listeners");
    }

    /** Returns the value with its counter increased by one. */
    static String next(@Nullable String json) {
        return AppState.parse(json).incremented().toJson();
    }

    /** Returns the counter of a value. */
    static long counter(String json) {
        return AppState.parse(json).counter();
    }
}
