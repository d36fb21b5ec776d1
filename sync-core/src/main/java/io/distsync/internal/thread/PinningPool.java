package io.distsync.internal.thread;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A thread pool that a caller may use while it holds a monitor. Its idle threads end.
 *
 * <p>Before JDK 24, a virtual thread that holds or awaits a monitor occupies its carrier. Such threads can queue for a lock of the pool
 * behind one that has left its carrier. If they occupy all carriers, that thread never takes its turn. Each caller therefore holds a monitor
 * inside the pool, and keeps its carrier for that short time. The monitor is that of the task, so that callers do not compete for it.
 */
public final class PinningPool extends ThreadPoolExecutor {

    public PinningPool(
            int coreThreads, int maxThreads, Duration keepAlive, BlockingQueue<Runnable> queue, ThreadFactory threads) {
        super(coreThreads, maxThreads, keepAlive.toNanos(), TimeUnit.NANOSECONDS, queue, threads, PinningPool::reject);
        allowCoreThreadTimeOut(true);
    }

    /** The default handler takes the lock for which {@link #awaitTermination} queues without a monitor. */
    private static void reject(Runnable task, ThreadPoolExecutor pool) {
        throw new RejectedExecutionException("The pool is closed");
    }

    @Override
    public void execute(Runnable task) {
        synchronized (task) {
            super.execute(task);
        }
    }

    @Override
    public synchronized void shutdown() {
        super.shutdown();
    }

    @Override
    public synchronized List<Runnable> shutdownNow() {
        return super.shutdownNow();
    }
}
