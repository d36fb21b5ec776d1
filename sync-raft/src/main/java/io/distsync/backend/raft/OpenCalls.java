package io.distsync.backend.raft;

import io.distsync.error.ServiceClosedException;
import io.distsync.error.SyncException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The calls that await a result. Closing fails them, including those that race with it. Thread-safe. */
final class OpenCalls {

    private final Set<CompletableFuture<?>> calls = ConcurrentHashMap.newKeySet();
    private final Supplier<SyncException> failureOnClose;
    private volatile boolean closed;

    OpenCalls(Supplier<SyncException> failureOnClose) {
        this.failureOnClose = failureOnClose;
    }

    /** Passes a new future to the action that will complete it, unless the member is closed. */
    @SuppressWarnings("CollectionUndefinedEquality") // calls are compared by identity
    <T> CompletionStage<T> start(Consumer<CompletableFuture<T>> action) {
        CompletableFuture<T> call = new CompletableFuture<>();
        calls.add(call);
        if (closed) {
            call.completeExceptionally(new ServiceClosedException("the backend is closed"));
        } else {
            action.accept(call);
        }
        CompletionStage<T> stage = call;
        stage.whenComplete((result, failure) -> calls.remove(call));
        return stage;
    }

    int size() {
        return calls.size();
    }

    void close() {
        closed = true;
        calls.forEach(call -> call.completeExceptionally(failureOnClose.get()));
    }
}
