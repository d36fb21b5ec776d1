package io.distsync.counter;

import io.distsync.CommitOutcome;
import io.distsync.SyncMap;
import io.distsync.backend.Selection;
import java.util.concurrent.CompletableFuture;

/**
 * A cluster-wide atomic counter. The store performs each addition, so additions never conflict. An addition counts once
 * even if it is retried after a lost reply. Thread-safe.
 *
 * <p>The value lies within ±(2<sup>53</sup> − 1) and outlives the processes that added to it. Use {@link LeasedCounter}
 * for counts that must end with their process. The value is the state of an ordinary topic of type {@link Long}, so
 * applications can subscribe to it.
 */
public final class SyncCounter {

    private static final String KEY = "";

    private final String name;
    private final SyncMap<Long> map;

    SyncCounter(String name, SyncMap<Long> map) {
        this.name = name;
        this.map = map;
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
        return written(map.commit(commit -> commit.add(KEY, delta)));
    }

    /** Performs {@link #add} asynchronously. */
    public CompletableFuture<Long> addAsync(long delta) {
        return map.commitAsync(commit -> commit.add(KEY, delta)).thenApply(SyncCounter::written);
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

    private static long written(CommitOutcome<Long> outcome) {
        return ((CommitOutcome.Committed<Long>) outcome)
                .written()
                .get(0)
                .versioned()
                .value();
    }

    void close() {
        map.close();
    }
}
