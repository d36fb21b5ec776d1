package io.distsync.backend.redis.internal.connection;

import io.distsync.internal.concurrent.Mailbox;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Limits the number of asynchronous calls in flight. Further calls wait and start in the order of their submission. */
public final class ConcurrencyLimit {

    /*
     * Threads. Any thread may submit or complete a call. Only tasks of the mailbox access `waiting` and `permits`. The
     * mailbox also keeps the stack flat when many calls complete immediately.
     */

    private final Mailbox mailbox = Mailbox.direct(ConcurrencyLimit::reportUncaught);
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int permits;

    public ConcurrencyLimit(int maxInFlight) {
        permits = maxInFlight;
    }

    /** Starts the call as soon as the limit allows, and returns its result. The call must not block. */
    public <R> CompletionStage<R> submit(Supplier<CompletionStage<R>> call) {
        CompletableFuture<R> result = new CompletableFuture<>();
        mailbox.post(() -> {
            waiting.add(() -> start(call, result));
            startNext();
        });
        return result;
    }

    private void startNext() {
        if (permits > 0 && !waiting.isEmpty()) {
            permits--;
            waiting.remove().run();
        }
    }

    private <R> void start(Supplier<CompletionStage<R>> call, CompletableFuture<R> result) {
        Failures.capture(call).whenComplete((reply, failure) -> {
            mailbox.post(this::releasePermit);
            if (failure == null) {
                result.complete(reply);
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    private void releasePermit() {
        permits++;
        startNext();
    }

    /** Receives only errors, because an exception of a call fails the result of that call. */
    private static void reportUncaught(Throwable error) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
    }
}
