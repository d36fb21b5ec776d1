package io.distsync.benchmarks;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Measures the time that one thread needs to read an unchanging state. */
final class ReadLatency {

    private static final int UPDATES = 3;

    /** The minimum duration of a timed loop, which makes the cost of reading the clock negligible. */
    private static final long MIN_LOOP_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

    private ReadLatency() {}

    /** Returns the nanoseconds per read. A wrong value fails the run. */
    static double measure(SharedState writer, LongSupplier read, Timing timing) {
        for (int i = 0; i < UPDATES; i++) {
            writer.increment();
        }
        writer.check(UPDATES);
        Checks.eventually("the reader sees the latest state", () -> read.getAsLong() == UPDATES);
        run(read, timing.warmUpMillis());
        return run(read, timing.millis());
    }

    private static double run(LongSupplier read, long millis) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        long reads = 0;
        long nanos = 0;
        int times = 1;
        do {
            long begin = System.nanoTime();
            long sum = 0;
            for (int i = 0; i < times; i++) {
                sum += read.getAsLong();
            }
            long took = System.nanoTime() - begin;
            Checks.requireEqual("sum of all counters read", sum, (long) UPDATES * times);
            nanos += took;
            reads += times;
            if (took < MIN_LOOP_NANOS) {
                times *= 2;
            }
        } while (System.nanoTime() - end < 0);
        return (double) nanos / reads;
    }
}
