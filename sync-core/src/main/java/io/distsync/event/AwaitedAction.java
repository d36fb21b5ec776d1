package io.distsync.event;

import io.distsync.lease.FencingToken;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Waits for an asynchronous effect on the owner's thread, so that it has the order and the retries of a blocking one. */
record AwaitedAction<E>(EventHandler.AsyncAction<E> action) implements EventHandler.Action<E> {

    AwaitedAction {
        Objects.requireNonNull(action, "action");
    }

    @Override
    public void handle(RecordedEvent<E> event, FencingToken token) throws Exception {
        CompletableFuture<?> effect = Objects.requireNonNull(
                        action.handle(event, token), "the handler returned null instead of a future")
                .toCompletableFuture();
        try {
            effect.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        } catch (InterruptedException e) {
            effect.cancel(true);
            throw e;
        }
    }
}
