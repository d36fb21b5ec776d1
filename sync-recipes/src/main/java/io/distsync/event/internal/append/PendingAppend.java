package io.distsync.event.internal.append;

import io.distsync.SyncTracing;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.event.AppendResult;
import io.distsync.event.internal.format.Tail;
import io.distsync.internal.concurrent.Futures;
import io.distsync.internal.service.RawTopic;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** An append that waits for its outcome. */
public final class PendingAppend {

    /*
     * Threads. The appender sends and completes the append, while the caller may abandon it. The monitor ensures that
     * an append that was abandoned as not applied is never sent.
     */

    private final Append append;
    private final long deadlineNanos;
    private final SyncTracing.Span span;
    private final CompletableFuture<AppendResult> outcome = new CompletableFuture<>();
    private boolean sent;
    private volatile boolean done;
    private boolean guessed; // accessed only by the appender
    private int lockouts; // likewise

    public PendingAppend(Append append, long deadlineNanos, SyncTracing.Span span) {
        this.append = append;
        this.deadlineNanos = deadlineNanos;
        this.span = span;
    }

    Append append() {
        return append;
    }

    String stream() {
        return append.stream();
    }

    /** Returns the tail that the append implies, which saves a read. Returns {@code null} for a retry. */
    @Nullable
    Tail takeGuess() {
        if (guessed) {
            return null;
        }
        guessed = true;
        return append.precondition().isAbsent() ? Tail.EMPTY : append.basis();
    }

    void markLockedOut() {
        lockouts++;
    }

    /** Returns the number of attempts that have found the stream locked by a transaction. */
    int lockouts() {
        return lockouts;
    }

    boolean isCommand() {
        return append.basis() != null;
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    boolean isOverdue(long nowNanos) {
        return nowNanos - deadlineNanos >= 0;
    }

    /** Returns false if the append already has an outcome. */
    synchronized boolean markSent() {
        sent = true;
        return !done;
    }

    synchronized void markUnsent() {
        sent = false;
    }

    boolean isDone() {
        return done;
    }

    private synchronized boolean markDone() {
        boolean first = !done;
        done = true;
        return first;
    }

    private synchronized boolean withdraw() {
        return !sent && markDone();
    }

    void succeed(AppendResult result) {
        if (markDone()) {
            RawTopic.endSpan(span, null);
            outcome.complete(result);
        }
    }

    void fail(Throwable failure) {
        if (markDone()) {
            publish(failure);
        }
    }

    private void publish(Throwable failure) {
        RawTopic.endSpan(span, failure);
        outcome.completeExceptionally(failure);
    }

    /** Blocks until the outcome is known or the thread is interrupted. */
    AppendResult await() {
        try {
            return outcome.get();
        } catch (ExecutionException e) {
            return Futures.join(outcome);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            if (withdraw()) {
                publish(new NotAppliedException("interrupted while waiting; the append was not sent", e));
            } else {
                fail(new OutcomeUnknownException("interrupted while waiting; the append may be applied", e));
            }
            return Futures.join(outcome);
        }
    }

    /** Returns a future that the executor completes. It can be cancelled until the append is sent. */
    public CompletableFuture<AppendResult> toFuture(Executor executor) {
        CompletableFuture<AppendResult> future = new CompletableFuture<>() {
            @Override
            public boolean cancel(boolean mayInterruptIfRunning) {
                if (withdraw()) {
                    super.cancel(mayInterruptIfRunning);
                    publish(new NotAppliedException("the append was cancelled before it was sent"));
                }
                return isCancelled();
            }
        };
        var unused = outcome.handleAsync(
                (result, failure) -> failure == null ? future.complete(result) : future.completeExceptionally(failure),
                executor);
        return future;
    }
}
