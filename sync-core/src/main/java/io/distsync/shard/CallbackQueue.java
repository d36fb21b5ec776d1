package io.distsync.shard;

import io.distsync.internal.recipe.Callbacks;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs callbacks so that a blocked callback delays no other, while a burst of short callbacks shares a few threads. A
 * thread for each callback would start a thousand threads when a member claims a thousand shards.
 */
final class CallbackQueue implements AutoCloseable {

    /*
     * Threads. Any thread may submit. While tasks are queued, one spare worker is on its way. A worker requests the next
     * spare before it runs a task, because that task may block.
     */

    private static final Duration NO_THREAD_RETRY_DELAY = Duration.ofSeconds(1);

    private final Callbacks threads;
    private final Scheduler scheduler;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean spareRequested = new AtomicBoolean();

    CallbackQueue(Callbacks threads, Scheduler scheduler) {
        this.threads = threads;
        this.scheduler = scheduler;
    }

    void submit(Runnable task) {
        tasks.add(task);
        requestSpare();
    }

    private void requestSpare() {
        if (!tasks.isEmpty() && spareRequested.compareAndSet(false, true)) {
            startWorker();
        }
    }

    private void startWorker() {
        try {
            threads.run(this::work);
        } catch (OutOfMemoryError noThread) {
            Callbacks.logFailure(noThread);
            scheduler.schedule(this::startWorker, NO_THREAD_RETRY_DELAY);
        }
    }

    private void work() {
        spareRequested.set(false);
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            requestSpare();
            task.run();
        }
    }

    @Override
    public void close() {
        threads.close();
    }
}
