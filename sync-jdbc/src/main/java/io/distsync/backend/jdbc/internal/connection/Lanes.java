package io.distsync.backend.jdbc.internal.connection;

import static io.distsync.internal.concurrent.Futures.unwrap;
import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Starts asynchronous operations with the same key one after the other, in call order. Thread-safe. */
public final class Lanes {

    /** The operations that wait in each lane. A lane exists while one of its operations is running. */
    private final Map<Object, Queue<Supplier<CompletableFuture<?>>>> waiting = new HashMap<>();

    /** Starts the operation once the earlier operations of its lane have ended. The supplier must not throw. */
    public <R> CompletableFuture<R> submit(Object key, Supplier<CompletionStage<R>> operation) {
        CompletableFuture<R> result = new CompletableFuture<>();
        Supplier<CompletableFuture<?>> start = () -> operation
                .get()
                .toCompletableFuture()
                .handle((value, failure) ->
                        failure == null ? result.complete(value) : result.completeExceptionally(unwrap(failure)));
        synchronized (waiting) {
            Queue<Supplier<CompletableFuture<?>>> lane = waiting.get(key);
            if (lane != null) {
                lane.add(start);
                return result;
            }
            waiting.put(key, new ArrayDeque<>(0));
        }
        run(key, start);
        return result;
    }

    /** Uses a loop for operations that end at once, because a long lane would otherwise overflow the stack. */
    private void run(Object key, @Nullable Supplier<CompletableFuture<?>> first) {
        for (Supplier<CompletableFuture<?>> start = first; start != null; start = next(key)) {
            CompletableFuture<?> running = start.get();
            if (!running.isDone()) {
                var unused = running.thenRun(() -> run(key, next(key)));
                return;
            }
        }
    }

    private @Nullable Supplier<CompletableFuture<?>> next(Object key) {
        synchronized (waiting) {
            Supplier<CompletableFuture<?>> next =
                    requireNonNull(waiting.get(key)).poll();
            if (next == null) {
                waiting.remove(key);
            }
            return next;
        }
    }
}
