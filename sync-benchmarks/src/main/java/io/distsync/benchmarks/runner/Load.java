package io.distsync.benchmarks.runner;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The result of repeating operations on several threads.
 *
 * @param count the number of completed operations
 * @param nanos the time until the last thread completed its last operation
 */
public record Load(long count, long nanos) {

    /** Repeats each operation on its own thread for the given time, and at least once. */
    public static Load run(List<Runnable> operations, Duration duration) {
        ExecutorService threads = Executors.newFixedThreadPool(operations.size());
        CountDownLatch started = new CountDownLatch(1);
        // The threads read a flag, because reading the clock would take longer than the fastest operations.
        AtomicBoolean stopped = new AtomicBoolean();
        try {
            List<Future<Long>> counts = operations.stream()
                    .map(operation -> threads.submit(() -> {
                        started.await();
                        return repeat(operation, stopped);
                    }))
                    .toList();
            long start = System.nanoTime();
            started.countDown();
            Checks.pause(duration);
            stopped.set(true);
            long count = counts.stream()
                    .mapToLong(future -> Checks.unchecked(future::get))
                    .sum();
            return new Load(count, System.nanoTime() - start);
        } finally {
            stopped.set(true);
            threads.shutdownNow();
        }
    }

    private static long repeat(Runnable operation, AtomicBoolean stopped) {
        long count = 0;
        do {
            operation.run();
            count++;
        } while (!stopped.get());
        return count;
    }

    /** Returns the throughput of all threads together. */
    public double perSecond() {
        return count * 1e9 / nanos;
    }
}
