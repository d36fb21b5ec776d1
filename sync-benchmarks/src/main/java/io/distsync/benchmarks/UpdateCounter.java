package io.distsync.benchmarks;

import java.util.ArrayList;
import java.util.List;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Sums the updates of all benchmark threads for comparison with the stored counter. */
@State(Scope.Benchmark)
public class UpdateCounter {

    private final List<Caller> callers = new ArrayList<>();

    private synchronized void register(Caller caller) {
        callers.add(caller);
    }

    /** Returns the total. Call only after the benchmark threads have stopped. */
    synchronized long updates() {
        return callers.stream().mapToLong(caller -> caller.updates).sum();
    }

    /** Fails the run if the stored counter differs from the number of updates. */
    void check(long counter) {
        if (counter != updates()) {
            throw new IllegalStateException("The counter is " + counter + " after " + updates() + " updates");
        }
    }

    /** One thread's count. */
    @State(Scope.Thread)
    public static class Caller {

        long updates;

        @Setup
        public void register(UpdateCounter updateCounter) {
            updateCounter.register(this);
        }
    }
}
