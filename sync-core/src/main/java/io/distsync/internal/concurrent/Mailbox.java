package io.distsync.internal.concurrent;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Runs tasks one at a time, in the order in which they were posted. Each task sees the writes of the tasks before it, so
 * state that only tasks access needs no lock. A task that posts another task returns before that task starts.
 */
public final class Mailbox {

    /*
     * Threads. Any thread may post. The thread that raises the count from zero starts the drain loop, and the loop runs
     * until the count is zero again. (This is the queue-drain pattern: David Karnok, "Operator concurrency
     * primitives: serialized access", 2015.)
     */

    private final Executor executor;
    private final Consumer<Throwable> errorHandler;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();

    private Mailbox(Executor executor, Consumer<Throwable> errorHandler) {
        this.executor = executor;
        this.errorHandler = errorHandler;
    }

    /** Creates a mailbox whose tasks run on a posting thread. The tasks must not block. */
    public static Mailbox direct(Consumer<Throwable> errorHandler) {
        return new Mailbox(Runnable::run, errorHandler);
    }

    /** Creates a mailbox whose tasks run on the executor. If the executor rejects work, no further task runs. */
    public static Mailbox on(Executor executor, Consumer<Throwable> errorHandler) {
        return new Mailbox(executor, errorHandler);
    }

    /** Adds a task. If the task throws, the error handler receives the exception and the next task runs. */
    public void post(Runnable task) {
        if (tryEnter()) {
            executor.execute(() -> drain(task));
            return;
        }
        tasks.add(task);
        if (count.getAndIncrement() == 0) {
            drainQueue();
        }
    }

    /**
     * Occupies the mailbox if it is idle. On success, the caller acts as the running task until it calls {@link #exit()},
     * which it must do in a {@code finally} block. A hot path can use this method to avoid allocating a task.
     */
    public boolean tryEnter() {
        // A task is queued before it is counted, so the count alone would allow the caller to overtake a task.
        return tasks.isEmpty() && count.compareAndSet(0, 1);
    }

    /** Releases the mailbox after a successful {@link #tryEnter()} and starts the tasks that were posted meanwhile. */
    public void exit() {
        if (count.decrementAndGet() != 0) {
            drainQueue();
        }
    }

    /** Returns the number of tasks that are queued or running. */
    public int size() {
        return count.get();
    }

    private void drainQueue() {
        executor.execute(() -> drain(tasks.remove()));
    }

    private void drain(Runnable first) {
        run(first);
        while (count.decrementAndGet() != 0) {
            run(tasks.remove());
        }
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (Throwable e) {
            errorHandler.accept(e);
        }
    }
}
