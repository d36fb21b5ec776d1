package io.distsync.boot.autoconfigure;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * Waits for the first reply of a server, long if the JVM is slow and briefly if the server is silent. The first connection
 * loads thousands of classes. When the JVM stops loading classes, the driver only waits for the network.
 *
 * @param loadedClasses the number of classes that the JVM has loaded
 */
record ConnectionWait(Duration timeout, LongSupplier nanos, LongSupplier loadedClasses) {

    private static final long POLL_NANOS = Duration.ofMillis(25).toNanos();

    private static final long MIN_CPU_NANOS = Duration.ofMillis(5).toNanos();

    /** The wait counts polls instead of time, so that a pause of the whole JVM does not end it. */
    private static final int MAX_IDLE_POLLS = 5;

    /** Returns by which factor a lack of processors has delayed some work. Work that was too short to measure yields 1. */
    static double slowdown(long elapsedNanos, long cpuNanos) {
        return cpuNanos < MIN_CPU_NANOS ? 1 : Math.max(1, (double) elapsedNanos / cpuNanos);
    }

    /**
     * Waits for the reply or its failure. Preserves the interrupt flag.
     *
     * @param slowdown lengthens the time that may pass between two classes
     */
    void await(Future<?> reply, double slowdown) {
        long deadline = nanos.getAsLong() + timeout.toNanos();
        int idlePolls = 0;
        while (idlePolls < MAX_IDLE_POLLS * slowdown && deadline - nanos.getAsLong() > 0) {
            long classes = loadedClasses.getAsLong();
            try {
                reply.get(Math.min(POLL_NANOS, deadline - nanos.getAsLong()), TimeUnit.NANOSECONDS);
                return;
            } catch (TimeoutException e) {
                idlePolls = loadedClasses.getAsLong() == classes ? idlePolls + 1 : 0;
            } catch (ExecutionException e) {
                return; // The backend logs the reason and reconnects.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
