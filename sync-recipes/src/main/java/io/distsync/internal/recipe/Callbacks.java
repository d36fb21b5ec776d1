package io.distsync.internal.recipe;

import io.distsync.internal.log.LogEvent;
import io.distsync.internal.thread.DaemonThreads;
import io.distsync.internal.thread.PinningPool;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads that run the callbacks of a recipe. A blocked callback delays no other, while a burst of short callbacks
 * shares a few threads. A thread for each callback would start a thousand threads for a thousand new shards.
 *
 * <p>A task never runs inline, because the caller may be inside a mailbox that the task waits for. After {@link
 * #close()}, tasks run on temporary threads.
 */
public final class Callbacks implements Executor, AutoCloseable {

    /*
     * Threads. Any thread may add a task. While tasks are queued, one spare worker is on its way. A worker requests the
     * next spare before it runs a task, because that task may block.
     *
     * The Dispatcher of a service first watches its threads for some milliseconds, because most listeners do not block. Jobs,
     * cache loaders and event handlers usually do, and the loss of a lock must not wait behind them.
     */

    private static final Logger log = LoggerFactory.getLogger(Callbacks.class);
    private static final Duration KEEP_ALIVE = Duration.ofMinutes(1);
    private static final Duration NO_THREAD_RETRY_DELAY = Duration.ofSeconds(1);

    private final ExecutorService pool;
    private final Scheduler scheduler;
    private final ThreadFactory lateThreads = new DaemonThreads().named("distsync-late-callback");
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean spareRequested = new AtomicBoolean();

    /**
     * Creates callback threads from a pool, which {@link #close()} shuts down.
     *
     * @param scheduler retries the start of a thread while the process is at its thread limit
     */
    public Callbacks(ExecutorService pool, Scheduler scheduler) {
        this.pool = pool;
        this.scheduler = scheduler;
    }

    /** Returns a pool without a limit. Its daemon threads end after one idle minute. */
    public static ExecutorService growingPool(String threadName) {
        return new PinningPool(
                0, Integer.MAX_VALUE, KEEP_ALIVE, new SynchronousQueue<>(), new DaemonThreads().named(threadName));
    }

    /** Returns a pool with a limit, for tasks that call no application code. Its threads also end when idle. */
    public static ExecutorService limitedPool(String threadName, int maxThreads) {
        return new PinningPool(
                maxThreads, maxThreads, KEEP_ALIVE, new LinkedBlockingQueue<>(), new DaemonThreads().named(threadName));
    }

    /** Runs the task asynchronously and logs its exception. At the thread limit, the task waits for a thread. */
    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        requestSpare();
    }

    /**
     * Runs the task like {@link #execute}, for a caller that must know whether the task has a thread.
     *
     * @throws OutOfMemoryError if the process cannot create a thread. The task does not run
     */
    public void executeOrFail(Runnable task) {
        Runnable guarded = () -> run(task);
        try {
            pool.execute(guarded);
        } catch (RejectedExecutionException e) {
            log.trace("The callback pool is closed; running the callback on a temporary thread", e);
            lateThreads.newThread(guarded).start();
        }
    }

    private void requestSpare() {
        if (!tasks.isEmpty() && spareRequested.compareAndSet(false, true)) {
            startWorker();
        }
    }

    private void startWorker() {
        try {
            executeOrFail(this::work);
        } catch (OutOfMemoryError noThread) {
            logFailure(noThread);
            scheduler.schedule(this::startWorker, NO_THREAD_RETRY_DELAY);
        }
    }

    private void work() {
        spareRequested.set(false);
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            requestSpare();
            run(task);
            Thread.interrupted(); // An interrupt of this task must not reach the next task.
        }
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            logFailure(e);
        }
    }

    /** Logs an exception that no caller can receive. Also serves as the error handler of a recipe's mailbox. */
    public static void logFailure(Throwable failure) {
        LogEvent.CALLBACK_FAILED.on(log).setCause(failure).log("A callback failed");
    }

    /** Shuts the pool down without waiting for running callbacks. */
    @Override
    public void close() {
        pool.shutdown();
    }
}
