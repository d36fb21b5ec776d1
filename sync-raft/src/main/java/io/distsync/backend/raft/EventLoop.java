package io.distsync.backend.raft;

import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.Executor;

/** One thread that runs tasks in submission order, and timers. It drops tasks after {@link #close()}. */
record EventLoop(Scheduler scheduler) implements Executor, AutoCloseable {

    static EventLoop start(String threadName) {
        EventLoop loop = new EventLoop(Scheduler.threaded(threadName));
        loop.execute(() -> {}); // the thread must not inherit the thread group of a later caller from Ratis
        return loop;
    }

    @Override
    public void execute(Runnable task) {
        scheduler.schedule(task, Duration.ZERO);
    }

    /** Runs the task now, and again after each pause. */
    void repeat(Duration pause, Runnable task) {
        execute(() -> runAndRepeat(pause, task));
    }

    private void runAndRepeat(Duration pause, Runnable task) {
        try {
            task.run();
        } finally {
            scheduler.schedule(() -> runAndRepeat(pause, task), pause);
        }
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
