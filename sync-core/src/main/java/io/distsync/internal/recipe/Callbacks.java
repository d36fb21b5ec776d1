package io.distsync.internal.recipe;

import io.distsync.log.LogEvent;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs application callbacks on a thread pool that grows on demand, so a blocking callback delays nothing else. An idle
 * pool has no threads. Internal: not for applications.
 */
public final class Callbacks implements AutoCloseable {

    /* Threads. The pool's threads are daemons with the given name. Each ends after one idle minute. */

    private static final Logger log = LoggerFactory.getLogger(Callbacks.class);

    private final ExecutorService threads;

    public Callbacks(String threadName) {
        this(Executors.newCachedThreadPool(task -> daemon(task, threadName)));
    }

    /** @param threads an executor that provides a thread for each task; {@link #close()} shuts it down */
    public Callbacks(ExecutorService threads) {
        this.threads = threads;
    }

    /**
     * Runs the task asynchronously and logs any exception. After {@link #close()}, the task gets a temporary thread. It
     * never runs inline, because the caller may be inside a mailbox that the task waits for.
     */
    public void run(Runnable task) {
        Runnable guarded = () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                logFailure(e);
            }
        };
        try {
            threads.execute(guarded);
        } catch (RejectedExecutionException e) {
            log.trace("The callback pool is closed; running the callback on a temporary thread", e);
            daemon(guarded, "distsync-late-callback").start();
        }
    }

    private static Thread daemon(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Logs an exception that no caller can receive. Also serves as the error handler of a recipe's mailbox. */
    public static void logFailure(Throwable failure) {
        LogEvent.CALLBACK_FAILED.on(log).setCause(failure).log("A callback failed");
    }

    /** Shuts the pool down without waiting for running callbacks. */
    @Override
    public void close() {
        threads.shutdown();
    }
}
