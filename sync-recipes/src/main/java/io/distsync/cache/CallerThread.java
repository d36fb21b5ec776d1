package io.distsync.cache;

import io.distsync.error.NotAppliedException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Runs the steps of an operation on the thread that waits for it, so a loader sees its caller's transaction. */
final class CallerThread implements Executor {

    /* Threads. Any thread may add tasks. The monitor guards the fields, and tasks run outside it. */

    private final Executor fallback;
    private final Queue<Runnable> tasks = new ArrayDeque<>(2);
    private CompletableFuture<Void> wakeUp = new CompletableFuture<>();
    private boolean left;

    /** @param fallback runs the steps that remain after an interrupt, because other callers may depend on them */
    CallerThread(Executor fallback) {
        this.fallback = fallback;
    }

    @Override
    public synchronized void execute(Runnable task) {
        if (left) {
            fallback.execute(task);
        } else {
            tasks.add(task);
            wakeUp();
        }
    }

    /** Runs tasks until the future is complete. Throws its exception unwrapped. */
    <T> T await(CompletableFuture<T> result) {
        var unused = result.whenComplete((value, failure) -> wakeUp());
        try {
            while (!result.isDone()) {
                runOrWait(result);
            }
            return result.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotAppliedException("interrupted while reading a cache", e);
        } catch (ExecutionException e) {
            throw unchecked(e.getCause());
        } finally {
            leave();
        }
    }

    /** Returns the failure as an unchecked exception, or throws it if it is an error. */
    static RuntimeException unchecked(@Nullable Throwable failure) {
        if (failure instanceof Error error) {
            throw error;
        }
        return failure instanceof RuntimeException unchecked ? unchecked : new CompletionException(failure);
    }

    private void runOrWait(CompletableFuture<?> result) throws InterruptedException, ExecutionException {
        CompletableFuture<Void> signal = new CompletableFuture<>();
        Runnable task;
        synchronized (this) {
            task = tasks.poll();
            wakeUp = signal;
        }
        if (task != null) {
            task.run();
        } else if (!result.isDone()) {
            signal.get();
        }
    }

    private synchronized void wakeUp() {
        wakeUp.complete(null);
    }

    private synchronized void leave() {
        left = true;
        tasks.forEach(fallback::execute);
        tasks.clear();
    }
}
