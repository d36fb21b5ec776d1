package io.distsync.boot.internal;

import io.distsync.time.TimeSource;
import java.lang.management.ManagementFactory;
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
public record ConnectionWait(Duration timeout, LongSupplier nanos, LongSupplier loadedClasses) {

    private static final long POLL_NANOS = Duration.ofMillis(25).toNanos();

    private static final long MIN_CPU_NANOS = Duration.ofMillis(5).toNanos();

    /** The wait counts polls instead of time, so that a pause of the whole JVM does not end it. */
    private static final int MAX_IDLE_POLLS = 5;

    /** Returns a wait that observes this JVM. */
    public static ConnectionWait inThisJvm(Duration timeout) {
        LongSupplier loadedClasses;
        try {
            loadedClasses = ManagementFactory.getClassLoadingMXBean()::getTotalLoadedClassCount;
        } catch (LinkageError withoutJavaManagement) {
            loadedClasses = () -> 0;
        }
        return new ConnectionWait(timeout, TimeSource.system()::nanos, loadedClasses);
    }

    /** Returns by which factor a lack of processors has delayed some work. Work that was too short to measure yields 1. */
    public static double slowdown(long elapsedNanos, long cpuNanos) {
        return cpuNanos < MIN_CPU_NANOS ? 1 : Math.max(1, (double) elapsedNanos / cpuNanos);
    }

    /**
     * Waits for the reply or its failure. Preserves the interrupt flag.
     *
     * @param slowdown lengthens the time that may pass between two classes
     */
    public void await(Future<?> reply, double slowdown) {
        await(reply, MAX_IDLE_POLLS * slowdown, 1);
    }

    /** Waits until the idle time adds up to the limit. Short pauses between two classes do not count. */
    public void awaitWhileIdle(Future<?> reply, Duration idleLimit) {
        await(reply, MAX_IDLE_POLLS + 1, Math.max(1, idleLimit.toNanos() / POLL_NANOS - MAX_IDLE_POLLS));
    }

    /** Waits for the given number of polls, of which each ends a pause of at least {@code pausePolls} polls. */
    private void await(Future<?> reply, double pausePolls, long countedPolls) {
        long deadline = nanos.getAsLong() + timeout.toNanos();
        int idlePolls = 0;
        long remaining = countedPolls;
        while (remaining > 0 && deadline - nanos.getAsLong() > 0) {
            long classes = loadedClasses.getAsLong();
            try {
                reply.get(Math.min(POLL_NANOS, deadline - nanos.getAsLong()), TimeUnit.NANOSECONDS);
                return;
            } catch (TimeoutException e) {
                idlePolls = loadedClasses.getAsLong() == classes ? idlePolls + 1 : 0;
                remaining -= idlePolls >= pausePolls ? 1 : 0;
            } catch (ExecutionException e) {
                return; // The backend logs the reason and reconnects.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
