package io.distsync.time;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Runs short tasks after a delay. A task must not block, because the scheduler has only one thread; pass longer work to
 * an executor. After {@link #close()}, no task runs and {@link #schedule} has no effect.
 */
public interface Scheduler extends AutoCloseable {

    /** Runs the task once after the delay, unless it is cancelled first. */
    Cancellable schedule(Runnable task, Duration delay);

    @Override
    void close();

    /** A scheduled task. */
    interface Cancellable {

        /** Cancels the task. Has no effect if the task has already started. */
        void cancel();
    }

    /** Creates a scheduler with one daemon thread. The first task starts the thread, and {@link #close()} stops it. */
    static Scheduler threaded(String threadName) {
        return new ThreadedScheduler(threadName);
    }

    /**
     * Wraps the given scheduler so that {@link #close()} leaves it open, or creates a {@link #threaded} scheduler if
     * the argument is null.
     */
    static Scheduler givenOrThreaded(@Nullable Scheduler given, String threadName) {
        return given == null ? threaded(threadName) : new BorrowedScheduler(given);
    }
}
