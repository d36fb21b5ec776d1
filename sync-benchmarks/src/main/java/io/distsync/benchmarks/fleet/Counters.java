package io.distsync.benchmarks.fleet;

import io.distsync.SyncService;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.state.SharedState;
import io.distsync.benchmarks.state.Store;
import io.distsync.counter.SyncCounters;
import java.util.BitSet;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/** Presents counters as states, and verifies that each caller receives a number of its own. */
public final class Counters implements Store {

    private final Supplier<LongUnaryOperator> nodes;

    /** Guarded by itself. */
    private final BitSet results = new BitSet();

    /** Creates the store. The operator of a node adds to the counter and returns the sum. */
    public Counters(Supplier<LongUnaryOperator> nodes) {
        this.nodes = nodes;
    }

    /** Returns the distsync contender. */
    public static Store of(Fixture fixture, Supplier<SyncService> services) {
        return new Counters(
                () -> fixture.own(SyncCounters.using(services.get())).counter("visits")::add);
    }

    @Override
    public Store.Node connect() {
        LongUnaryOperator add = nodes.get();
        return topic -> new SharedState() {
            @Override
            public void increment() {
                int result = Math.toIntExact(add.applyAsLong(1));
                synchronized (results) {
                    results.set(result);
                }
            }

            @Override
            public long fetch() {
                return add.applyAsLong(0);
            }

            @Override
            public void verify(long updates) {
                SharedState.super.verify(updates);
                synchronized (results) {
                    Checks.requireEqual("number of consecutive results", results.nextClearBit(1) - 1L, updates);
                }
            }
        };
    }
}
