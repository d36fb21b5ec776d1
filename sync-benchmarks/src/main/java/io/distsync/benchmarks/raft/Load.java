package io.distsync.benchmarks.raft;

import io.distsync.benchmarks.Spread;
import io.distsync.benchmarks.Workers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The result of repeating an operation on several threads.
 *
 * @param count the number of completed operations
 * @param perSecond the throughput of all threads together
 * @param medianMillis the median duration of an operation
 */
record Load(long count, double perSecond, double medianMillis) {

    /** Repeats the operation for the given time, and at least once on each thread. */
    static Load run(int threads, long millis, Runnable operation) {
        List<Double> durations = Collections.synchronizedList(new ArrayList<>());
        try (Workers workers = new Workers(threads)) {
            long start = System.nanoTime();
            long deadline = start + TimeUnit.MILLISECONDS.toNanos(millis);
            workers.runOnEach(1, () -> durations.addAll(repeat(operation, deadline)));
            double perSecond = durations.size() * 1_000.0 / millisSince(start);
            return new Load(durations.size(), perSecond, Spread.of(durations).median());
        }
    }

    private static List<Double> repeat(Runnable operation, long deadline) {
        List<Double> durations = new ArrayList<>();
        do {
            long start = System.nanoTime();
            operation.run();
            durations.add(millisSince(start));
        } while (System.nanoTime() - deadline < 0);
        return durations;
    }

    static double millisSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e6;
    }

    static Load parse(String text) {
        String[] words = text.split(" ", -1);
        return new Load(Long.parseLong(words[0]), Double.parseDouble(words[1]), Double.parseDouble(words[2]));
    }

    /** Returns the form that {@link #parse} reads. */
    @Override
    public String toString() {
        return count + " " + perSecond + " " + medianMillis;
    }
}
