package io.distsync.internal.read;

import io.distsync.backend.Subscription;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.concurrent.ShutdownDeadline;
import io.distsync.internal.context.Dispatcher;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.log.LogEvent;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A task that runs on the dispatcher, one step at a time, from a {@link #wake()} until no work is left. */
abstract class SerialTask implements Subscription {

    /*
     * Threads. The mailbox runs one turn at a time. `awake` only coalesces wake-ups, so a busy task costs the publisher one
     * volatile read. A turn holds `running`, so that close() can wait for the current callback. The lock is reentrant, so a
     * callback can close its own task.
     */

    private static final Logger log = LoggerFactory.getLogger(SerialTask.class);

    /** After this number of steps, the task yields to the other tasks in the dispatcher's queue. */
    private static final int STEPS_PER_TURN = 256;

    private final Dispatcher dispatcher;
    private final Duration closeTimeout;
    private final Mailbox mailbox;
    private final Runnable turn = this::runTurn;
    private final AtomicBoolean awake = new AtomicBoolean();
    private final ReentrantLock running = new ReentrantLock();
    private volatile boolean closed;

    SerialTask(ServiceContext context) {
        this.dispatcher = context.dispatcher();
        this.closeTimeout = context.shutdownGrace();
        this.mailbox = Mailbox.on(dispatcher, this::onStepFailure);
    }

    /** Performs one unit of work. Returns false if there is none. An exception ends the task. */
    abstract boolean step();

    /** Signals that the handle of this task is closed. By default, the task notices that in its next step. */
    void onHandleClosed() {
        wake();
    }

    final boolean isClosed() {
        return closed;
    }

    /** Returns whether a step is running or due. */
    public final boolean isBusy() {
        return (awake.get() && !closed) || running.isLocked();
    }

    /** Signals that work may be available. */
    final void wake() {
        if (!awake.get() && awake.compareAndSet(false, true)) {
            mailbox.post(turn);
        }
    }

    private void runTurn() {
        running.lock();
        try {
            for (int i = 0; i < STEPS_PER_TURN; i++) {
                if (!stepIfOpen()) {
                    awake.set(false);
                    if (stepIfOpen()) { // the flag may have suppressed the wake-up for this work
                        wake();
                    }
                    return;
                }
            }
        } finally {
            running.unlock();
        }
        dispatcher.execute(this::resume);
    }

    /** Runs the next turn on this thread if possible, because a closing dispatcher accepts no further task. */
    private void resume() {
        if (!mailbox.tryEnter()) {
            mailbox.post(turn);
            return;
        }
        try {
            runTurn();
        } catch (Throwable e) {
            onStepFailure(e);
        } finally {
            mailbox.exit();
        }
    }

    private boolean stepIfOpen() {
        return !closed && step();
    }

    private void onStepFailure(Throwable cause) {
        close();
        Dispatcher.logFailure(cause);
    }

    @Override
    public void close() {
        closed = true;
        try {
            if (ShutdownDeadline.await(
                    closeTimeout.toNanos(), () -> true, nanos -> running.tryLock(nanos, TimeUnit.NANOSECONDS))) {
                running.unlock();
            } else {
                LogEvent.LISTENER_OUTLASTED_CLOSE
                        .on(log)
                        .log("A callback was still running {} after its subscription was closed", closeTimeout);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
