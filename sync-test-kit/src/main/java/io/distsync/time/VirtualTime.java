package io.distsync.time;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * A clock and scheduler that a test advances manually. Time stands still until {@link #advance} is called. Due tasks
 * then run on the calling thread in the order of their due times, and each task sees its due time on the clock. An
 * exception from a task propagates to the caller of {@link #advance}.
 *
 * <p>Threads. Any thread may schedule and cancel tasks, but only one thread at a time should advance the clock.
 */
public final class VirtualTime implements TimeSource, Scheduler {

    private static final long START_MILLIS = 1_700_000_000_000L;

    // Guarded by this. Tasks run outside the monitor, so they can schedule tasks or pass work to other threads.
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong((Task t) -> t.dueNanos).thenComparingLong(t -> t.order));
    private long nowNanos;
    private long scheduled;
    private boolean closed;

    @Override
    public synchronized long nanos() {
        return nowNanos;
    }

    @Override
    public synchronized long epochMillis() {
        return START_MILLIS + nowNanos / 1_000_000;
    }

    /** Advances the clock and runs all tasks that become due, including tasks that they schedule. */
    public void advance(Duration step) {
        if (step.isNegative()) {
            throw new IllegalArgumentException("time does not run backwards: " + step);
        }
        long target = nanos() + step.toNanos();
        for (Task task = pollDue(target); task != null; task = pollDue(target)) {
            task.work.run();
        }
        synchronized (this) {
            nowNanos = Math.max(nowNanos, target);
        }
    }

    /**
     * Advances the clock to the earliest due time and runs the tasks that are due then.
     *
     * @return false if no task is scheduled, in which case the clock does not move
     */
    public boolean advanceToNextTask() {
        Duration step;
        synchronized (this) {
            Task next = tasks.peek();
            if (next == null) {
                return false;
            }
            step = Duration.ofNanos(Math.max(0, next.dueNanos - nowNanos));
        }
        advance(step);
        return true;
    }

    /** Returns the number of scheduled tasks that have neither run nor been cancelled. */
    public synchronized int pendingTasks() {
        return tasks.size();
    }

    @Override
    public synchronized Cancellable schedule(Runnable work, Duration delay) {
        Task task = new Task(work, nowNanos + Math.max(0, delay.toNanos()), scheduled++);
        if (!closed) {
            tasks.add(task);
        }
        return () -> cancel(task);
    }

    /** Drops all current and future tasks. The clock can still be advanced. */
    @Override
    public synchronized void close() {
        closed = true;
        tasks.clear();
    }

    private synchronized void cancel(Task task) {
        tasks.remove(task);
    }

    private synchronized @Nullable Task pollDue(long target) {
        Task next = tasks.peek();
        if (next == null || next.dueNanos > target) {
            return null;
        }
        nowNanos = Math.max(nowNanos, next.dueNanos);
        return tasks.poll();
    }

    private static final class Task {

        private final Runnable work;
        private final long dueNanos;
        private final long order;

        private Task(Runnable work, long dueNanos, long order) {
            this.work = work;
            this.dueNanos = dueNanos;
            this.order = order;
        }
    }
}
