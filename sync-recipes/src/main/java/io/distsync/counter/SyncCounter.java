package io.distsync.counter;

import io.distsync.SyncMap;
import io.distsync.backend.Selection;
import io.distsync.internal.service.RecipeMap;
import java.util.concurrent.CompletableFuture;

/**
 * A cluster-wide atomic counter. The store performs each addition, so additions never conflict. An addition counts once
 * even if it is retried after a lost reply. Thread-safe.
 *
 * <p>The value lies within ±(2<sup>53</sup> − 1) and outlives the processes that added to it. Use {@link LeasedCounter}
 * for counts that must end with their process. The value is the state of an ordinary topic of type {@link Long}, so
 * applications can subscribe to it. Concurrent additions of one node share a commit.
 */
public final class SyncCounter {

    private static final String KEY = "";

    private final String name;
    private final RecipeMap<Long> map;

    SyncCounter(String name, SyncMap<Long> map) {
        this.name = name;
        this.map = RecipeMap.of(map);
    }

    /** Returns the name that was passed to {@link SyncCounters#counter}, without the topic prefix. */
    public String name() {
        return name;
    }

    /**
     * Adds the delta and returns the new value.
     *
     * @throws io.distsync.error.RejectedException if the new value would be out of range; nothing was added
     * @throws io.distsync.error.NotAppliedException if nothing was added
     * @throws io.distsync.error.OutcomeUnknownException if the store may or may not have added the delta
     */
    public long add(long delta) {
        return map.add(delta);
    }

    /** Performs {@link #add} asynchronously. The future can be cancelled until the addition is sent. */
    public CompletableFuture<Long> addAsync(long delta) {
        return map.addAsync(delta);
    }

    /** Adds one and returns the new value. */
    public long increment() {
        return add(1);
    }

    /** Subtracts one and returns the new value. */
    public long decrement() {
        return add(-1);
    }

    /** Reads the value from the store (linearizable). A new counter has the value 0. */
    public long get() {
        return map.read(Selection.keys(KEY)).entries().stream()
                .mapToLong(entry -> entry.value())
                .sum();
    }

    void close() {
        map.close();
    }
}
