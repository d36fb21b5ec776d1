package io.distsync;

import io.distsync.error.NotAppliedException;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The future of an asynchronous {@link Operation}. Cancelling succeeds only while the operation is unsent. */
final class OperationFuture<R> extends CompletableFuture<R> {

    private final Operation<?, R> operation;

    OperationFuture(Operation<?, R> operation) {
        this.operation = operation;
    }

    void expireAfter(long nanos, Scheduler timer) {
        Scheduler.Cancellable timeout = timer.schedule(this::expire, Duration.ofNanos(Math.max(0, nanos)));
        var unused = whenComplete((result, failure) -> timeout.cancel());
    }

    private void expire() {
        operation.expire();
        operation.wakeCaller();
    }

    /** Completes this future with the outcome of the finished operation. */
    void copyOutcome() {
        Throwable failure = operation.failure();
        if (failure == null) {
            complete(operation.result());
        } else {
            completeExceptionally(failure);
        }
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        NotAppliedException cancelled = new NotAppliedException("the operation was cancelled before it was sent");
        operation.cancel(cancelled, "the operation was cancelled after it was sent; it may be applied");
        if (operation.failure() == cancelled) {
            return super.cancel(mayInterruptIfRunning);
        }
        copyOutcome();
        return false;
    }
}
