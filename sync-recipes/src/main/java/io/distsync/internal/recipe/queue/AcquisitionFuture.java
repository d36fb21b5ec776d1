package io.distsync.internal.recipe.queue;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The result of an asynchronous acquisition. A thread that waits for it reads as if it had made a blocking call. */
final class AcquisitionFuture<G> extends CompletableFuture<Optional<G>> {

    private final LockRequest request;

    AcquisitionFuture(LockRequest request) {
        this.request = request;
    }

    @Override
    public Optional<G> join() {
        return bound(super.join());
    }

    @Override
    public Optional<G> get() throws InterruptedException, ExecutionException {
        return bound(super.get());
    }

    @Override
    public Optional<G> get(long timeout, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        return bound(super.get(timeout, unit));
    }

    /** A callback that is added after the completion runs on the thread that adds it. */
    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        Hold hold = isDone() && !isCompletedExceptionally() ? request.hold() : null;
        if (hold != null) {
            hold.markAsynchronous();
            hold.bindToCaller();
        }
        return super.newIncompleteFuture();
    }

    private Optional<G> bound(Optional<G> grant) {
        bindToCaller();
        return grant;
    }

    private void bindToCaller() {
        Hold hold = request.hold();
        if (hold != null) {
            hold.bindToCaller();
        }
    }
}
