package io.distsync.boot.internal.lock;

import io.distsync.error.NotAppliedException;
import io.distsync.internal.message.Text;
import io.distsync.lock.LockGrant;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A locked call, in which further calls can reenter a lock. These calls take turns, because a call
 * that returns a stage is still running when the next one arrives. A call never waits for a call that encloses it.
 */
final class LockScope {

    /* Threads. Only the thread of the call reenters. Any thread may end a call. */

    private final LockGrant grant;
    private volatile CompletableFuture<Void> lastCall = CompletableFuture.completedFuture(null);

    LockScope(LockGrant grant) {
        this.grant = grant;
    }

    LockGrant grant() {
        return grant;
    }

    /** Returns another grant of the lock, or {@code null} if the lock was lost. */
    @Nullable
    LockGrant reenter() {
        try {
            return grant.reenter();
        } catch (IllegalStateException lost) {
            return null;
        }
    }

    /** Waits for the previous call in this scope, and returns whether it has ended. */
    boolean awaitTurn(Duration timeout) {
        try {
            lastCall.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException | ExecutionException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotAppliedException(
                    "interrupted while waiting for lock '" + Text.printable(grant.name()) + "'", e);
        }
    }

    /** Gives the turn to a call, until that call and the calls in its own scope have ended. */
    void giveTurn(LockScope call, CompletableFuture<Void> ended) {
        lastCall = ended.thenCompose(done -> call.lastCall);
    }
}
