package io.distsync.time;

import java.time.Duration;

/** Wraps a scheduler that the application provided and closes itself. */
record BorrowedScheduler(Scheduler delegate) implements Scheduler {

    @Override
    public Cancellable schedule(Runnable task, Duration delay) {
        return delegate.schedule(task, delay);
    }

    @Override
    public void close() {
        // The application closes the delegate.
    }
}
