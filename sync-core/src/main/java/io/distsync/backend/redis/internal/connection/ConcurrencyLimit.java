package io.distsync.backend.redis.internal.connection;

import io.distsync.internal.concurrent.Mailbox;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Limits the total weight of asynchronous calls in flight. Further calls wait and start in the order of their submission. */
public final class ConcurrencyLimit {

    /*
     * Threads. Any thread may submit or complete a call. Only tasks of the mailbox access `waiting` and `permits`. The
     * mailbox also keeps the stack flat when many calls complete immediately.
     */

    private final Mailbox mailbox = Mailbox.direct(ConcurrencyLimit::reportUncaught);
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private final long limit;

    /** The weight of the calls that wait or are in flight. */
    private final AtomicLong demand = new AtomicLong();

    private long permits;

    private record Waiting(long weight, Runnable start) {}

    public ConcurrencyLimit(long limit) {
        this.limit = limit;
        permits = limit;
    }

    /** Returns whether a call of this weight would start at once, unless another thread submits one first. */
    public boolean hasRoomFor(long weight) {
        return demand.get() + Math.min(weight, limit) <= limit;
    }

    /** Starts a call of weight 1 as soon as the limit allows, and returns its result. The call must not block. */
    public <R> CompletionStage<R> submit(Supplier<CompletionStage<R>> call) {
        return submit(1, call);
    }

    /** Starts a call as {@link #submit(Supplier)} does. A call that is heavier than the limit runs alone. */
    public <R> CompletionStage<R> submit(long weight, Supplier<CompletionStage<R>> call) {
        long needed = Math.min(weight, limit);
        demand.addAndGet(needed);
        CompletableFuture<R> result = new CompletableFuture<>();
        mailbox.post(() -> {
            waiting.add(new Waiting(needed, () -> start(needed, call, result)));
            startNext();
        });
        return result;
    }

    private void startNext() {
        while (!waiting.isEmpty() && waiting.element().weight() <= permits) {
            Waiting next = waiting.remove();
            permits -= next.weight();
            next.start().run();
        }
    }

    private <R> void start(long weight, Supplier<CompletionStage<R>> call, CompletableFuture<R> result) {
        Failures.capture(call).whenComplete((reply, failure) -> {
            demand.addAndGet(-weight);
            mailbox.post(() -> release(weight));
            if (failure == null) {
                result.complete(reply);
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    private void release(long weight) {
        permits += weight;
        startNext();
    }

    /** Receives only errors, because an exception of a call fails the result of that call. */
    private static void reportUncaught(Throwable error) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
    }
}
