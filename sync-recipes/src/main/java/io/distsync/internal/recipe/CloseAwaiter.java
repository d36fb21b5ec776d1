package io.distsync.internal.recipe;

import io.distsync.internal.concurrent.ShutdownDeadline;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The waits of closing recipes. Each wait has a time limit and never throws. An interrupt does not end it, and the
 * interrupt flag is restored afterwards. A {@link ShutdownDeadline} can shorten it.
 */
public final class CloseAwaiter {

    /** The time for the final writes. If a delete does not reach the store, the entry expires with its lease. */
    public static final Duration STORE_TIMEOUT = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(CloseAwaiter.class);

    /** A thread blocks in real time, even if its recipe has another clock. */
    private static final TimeSource REAL_TIME = TimeSource.system();

    private CloseAwaiter() {}

    /** A strategy for blocking the calling thread. */
    public interface WaitStrategy {

        /** Waits at most the given time and returns whether the future is done. */
        boolean await(CompletableFuture<?> future, long nanos) throws InterruptedException;
    }

    /** Returns a future that completes when all the given futures have completed. */
    public static CompletableFuture<Void> all(Stream<? extends CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new));
    }

    /** Waits at most {@link #STORE_TIMEOUT} for the store, and returns whether the future completed normally. */
    public static boolean await(CompletableFuture<?> future) {
        return awaitHandOver(future, STORE_TIMEOUT, () -> false);
    }

    /** Waits at most the given time for the application, and returns whether the future completed normally. */
    public static boolean await(CompletableFuture<?> future, Duration timeout) {
        return awaitHandOver(future, timeout, () -> true);
    }

    /** Waits at most the given time: for the application while it is working, and otherwise for the store. */
    public static boolean awaitHandOver(CompletableFuture<?> future, Duration timeout, BooleanSupplier working) {
        return await(future, timeout, working, CloseAwaiter::block);
    }

    /** Waits at most the given time for the store, with the given strategy. */
    public static boolean await(CompletableFuture<?> future, Duration timeout, WaitStrategy strategy) {
        return await(future, timeout, () -> false, strategy);
    }

    private static boolean await(
            CompletableFuture<?> future, Duration timeout, BooleanSupplier working, WaitStrategy strategy) {
        long remaining = timeout.toNanos();
        long deadline = REAL_TIME.nanos() + remaining;
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return ShutdownDeadline.await(remaining, working, nanos -> strategy.await(future, nanos))
                            && !future.isCompletedExceptionally();
                } catch (InterruptedException e) {
                    interrupted = true;
                    remaining = Math.max(0, deadline - REAL_TIME.nanos());
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static boolean block(CompletableFuture<?> future, long nanos) throws InterruptedException {
        try {
            Object unused = future.get(nanos, TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            log.debug("A write or a callback failed during close", e);
        }
        return future.isDone();
    }
}
