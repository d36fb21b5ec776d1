package io.distsync.benchmarks;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Threads that repeatedly acquire a lock, increment its counter and release the lock. Each thread always uses the same
 * lock.
 */
final class LockWorkers implements AutoCloseable {

    private static final String PREFIX = "lock-";

    private final NamedLocks locks;
    private final SharedCounters sharedCounters;
    private final int threads;
    private final int names;
    private final ExecutorService pool;

    LockWorkers(NamedLocks locks, SharedCounters sharedCounters, int threads, int names) {
        this.locks = locks;
        this.sharedCounters = sharedCounters;
        this.threads = threads;
        this.names = names;
        this.pool = Executors.newFixedThreadPool(threads);
    }

    static String name(int lock) {
        return PREFIX + lock;
    }

    /** Runs for the given time, then waits until every thread has completed its last acquisition and release. */
    Holds run(long millis) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        List<Future<long[]>> tasks = IntStream.range(0, threads)
                .mapToObj(thread -> pool.submit(() -> hold(thread % names, end)))
                .toList();
        try {
            List<long[]> waits = new ArrayList<>();
            for (Future<long[]> task : tasks) {
                waits.add(task.get());
            }
            return new Holds(System.nanoTime(), waits);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private long[] hold(int lock, long end) {
        long[] waits = new long[1_024];
        int count = 0;
        do {
            long requestedAt = System.nanoTime();
            NamedLocks.Hold hold = locks.acquire(name(lock));
            long acquiredAt = System.nanoTime();
            sharedCounters.increment(lock);
            hold.release();
            if (count == waits.length) {
                waits = Arrays.copyOf(waits, 2 * count);
            }
            waits[count] = acquiredAt - requestedAt;
            count++;
        } while (System.nanoTime() - end < 0);
        return Arrays.copyOf(waits, count);
    }

    @Override
    public void close() {
        pool.shutdownNow();
    }
}
