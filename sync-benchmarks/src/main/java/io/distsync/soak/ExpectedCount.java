package io.distsync.soak;

import io.distsync.soak.EventCounts.Result;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Tracks the increments of a stored counter to derive the range of its valid values. */
final class ExpectedCount {

    /*
     * Threads. All workers update the adders concurrently. The order of reads keeps check() valid under load: it reads
     * the lower bound (acknowledged) before the store, and the upper bound (begun minus not applied) after the store.
     */

    private final String name;
    private final LongAdder begun = new LongAdder();
    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder notApplied = new LongAdder();

    ExpectedCount(String name) {
        this.name = name;
    }

    void begin() {
        begun.increment();
    }

    void end(Result result) {
        switch (result) {
            case DONE -> acknowledged.increment();
            case NOT_APPLIED -> notApplied.increment();
            case UNKNOWN -> {} // raises only the upper bound
        }
    }

    /** Returns a description of the violation if the stored value is out of range, or {@code null}. */
    @Nullable
    String check(LongSupplier store) {
        long min = acknowledged.sum();
        long stored = store.getAsLong();
        long excluded = notApplied.sum();
        long max = begun.sum() - excluded;
        return stored >= min && stored <= max
                ? null
                : name + " is " + stored + " in the store, but must be from " + min + " (acknowledged) to " + max
                        + " (possibly applied)";
    }
}
