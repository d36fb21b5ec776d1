package io.distsync.benchmarks.runner;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** A contender that is ready to run. One thread calls its methods. */
public interface Trial {

    /** Runs the workload for about the given time, and at least once. Returns a figure of the comparison's metric. */
    double run(Duration turn);

    /** Throws an exception unless the stored result matches the work of all turns. */
    void verify();

    /** Returns the cost of the last turn, if this trial measures it. */
    default Optional<Cost> cost() {
        return Optional.empty();
    }

    /**
     * Returns a trial that measures a {@link Metric#RATE}.
     *
     * @param threads the operation that each thread repeats
     * @param verifier receives the number of operations of all turns
     */
    static Trial ofRate(List<Runnable> threads, LongConsumer verifier) {
        return new Trial() {
            private long operations;

            @Override
            public double run(Duration turn) {
                Load load = Load.run(threads, turn);
                operations += load.count();
                return load.perSecond();
            }

            @Override
            public void verify() {
                verifier.accept(operations);
            }
        };
    }

    /**
     * Returns a trial that measures the median {@link Metric#TIME} of operations that run one after another.
     *
     * @param timedOperation runs one operation and returns its nanoseconds
     * @param verifier receives the number of operations of all turns
     */
    static Trial ofTime(LongSupplier timedOperation, LongConsumer verifier) {
        return new Trial() {
            private long operations;

            @Override
            public double run(Duration turn) {
                List<Double> nanos = new ArrayList<>();
                long end = System.nanoTime() + turn.toNanos();
                do {
                    nanos.add((double) timedOperation.getAsLong());
                } while (System.nanoTime() - end < 0);
                operations += nanos.size();
                return Spread.of(nanos).median();
            }

            @Override
            public void verify() {
                verifier.accept(operations);
            }
        };
    }
}
