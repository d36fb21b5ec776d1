package io.distsync.concurrent;

import java.util.Objects;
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
     * until the count is zero again.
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
        tasks.add(task);
        if (count.getAndIncrement() == 0) {
            executor.execute(this::drain);
        }
    }

    private void drain() {
        do {
            try {
                Objects.requireNonNull(tasks.poll()).run();
            } catch (Throwable e) {
                errorHandler.accept(e);
            }
        } while (count.decrementAndGet() != 0);
    }
}
