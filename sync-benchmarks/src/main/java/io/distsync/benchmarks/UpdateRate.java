package io.distsync.benchmarks;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/** Measures the throughput of threads that continuously update one state. */
final class UpdateRate {

    private final SharedState state;
    private final Workers workers;
    private final LongAdder updates = new LongAdder();
    private volatile boolean stopped;

    private UpdateRate(SharedState state, Workers workers) {
        this.state = state;
        this.workers = workers;
    }

    /** Returns the updates per second, timed until the last update is published. A wrong outcome fails the run. */
    static double measure(SharedState state, int threads, Timing timing) {
        try (Workers workers = new Workers(threads)) {
            UpdateRate rate = new UpdateRate(state, workers);
            rate.run(timing.warmUpMillis());
            double perSecond = rate.run(timing.millis());
            state.check(rate.updates.sum());
            return perSecond;
        }
    }

    private double run(long millis) {
        stopped = false;
        Thread clock = new Thread(() -> endAfter(millis), "clock");
        long before = updates.sum();
        long begin = System.nanoTime();
        clock.start();
        workers.runOnEach(1, this::work);
        state.awaitPublished(updates.sum());
        return (updates.sum() - before) / ((System.nanoTime() - begin) / 1e9);
    }

    private void work() {
        long done = 0;
        do {
            state.increment();
            done++;
        } while (!stopped);
        updates.add(done);
    }

    private void endAfter(long millis) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
        stopped = true;
    }
}
