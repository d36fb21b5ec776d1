package io.distsync.internal.recipe;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits a limited time for the final writes of a closing recipe. If a delete does not reach the store, the entry
 * expires with its lease. Internal: not for applications.
 */
public final class CloseAwaiter {

    private static final Logger log = LoggerFactory.getLogger(CloseAwaiter.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private CloseAwaiter() {}

    /** A strategy for blocking the calling thread. */
    public interface WaitStrategy {

        /** Waits at most the given time and returns whether the future is done. */
        boolean await(CompletableFuture<?> future, long nanos) throws InterruptedException;
    }

    /**
     * Waits at most five seconds and returns whether the future completed normally. Never throws. An interrupt restarts
     * the wait, and the interrupt flag is restored afterwards.
     */
    public static boolean await(CompletableFuture<?> future) {
        return await(future, CloseAwaiter::block);
    }

    /** Waits like {@link #await(CompletableFuture)}, but longer by the given time. */
    public static boolean await(CompletableFuture<?> future, Duration extra) {
        return await(future, (awaited, nanos) -> block(awaited, nanos + extra.toNanos()));
    }

    /** Waits like {@link #await(CompletableFuture)}, but with the given strategy. */
    public static boolean await(CompletableFuture<?> future, WaitStrategy strategy) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return strategy.await(future, TIMEOUT.toNanos()) && !future.isCompletedExceptionally();
                } catch (InterruptedException e) {
                    interrupted = true;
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
        } catch (ExecutionException | TimeoutException e) {
            log.debug("The store did not confirm a write during close", e);
        }
        return future.isDone();
    }
}
