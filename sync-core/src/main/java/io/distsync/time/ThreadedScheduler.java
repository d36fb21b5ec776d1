package io.distsync.time;

import io.distsync.internal.log.LogEvent;
import io.distsync.internal.thread.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A scheduler with its own thread, which starts with the first task. */
final class ThreadedScheduler implements Scheduler {

    /* Threads. The monitors guard no state. They keep a virtual thread on its carrier inside the executor, as in PinningPool. */

    private static final Logger log = LoggerFactory.getLogger(ThreadedScheduler.class);

    private static final long PLACEHOLDER_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ScheduledThreadPoolExecutor executor;
    private final AtomicBoolean placeholderPending = new AtomicBoolean();

    ThreadedScheduler(String threadName) {
        executor = new ScheduledThreadPoolExecutor(1, new DaemonThreads().named(threadName));
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        executor.setRejectedExecutionHandler(
                (task, closed) -> log.trace("Dropped a task because the scheduler is closed"));
    }

    @Override
    public Cancellable schedule(Runnable task, Duration delay) {
        Runnable guarded = () -> guarded(task);
        Future<?> future;
        synchronized (guarded) {
            if (delay.toNanos() > PLACEHOLDER_DELAY_NANOS) {
                schedulePlaceholder();
            }
            future = executor.schedule(guarded, delay.toNanos(), TimeUnit.NANOSECONDS);
        }
        return () -> {
            synchronized (future) {
                future.cancel(false);
            }
        };
    }

    /**
     * Keeps an empty task ahead of the long delays. The executor wakes its thread whenever a new task is the earliest one.
     * Without the placeholder, the timeout of each sequential call would cost a thread switch.
     */
    private void schedulePlaceholder() {
        if (!placeholderPending.get() && placeholderPending.compareAndSet(false, true)) {
            var unused = executor.schedule(
                    () -> placeholderPending.set(false), PLACEHOLDER_DELAY_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    private static void guarded(Runnable task) {
        try {
            task.run();
        } catch (Throwable e) {
            LogEvent.TIMER_FAILED.on(log).setCause(e).log("Timer task failed");
        }
    }

    @Override
    public synchronized void close() {
        executor.shutdownNow();
    }
}
