package io.distsync.config;

import io.distsync.concurrent.Mailbox;
import io.distsync.internal.recipe.Callbacks;
import io.distsync.log.LogEvent;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes objects to one listener in order, independently of all other listeners. */
final class ListenerQueue<T> {

    /*
     * Threads. The monitor guards the backlog, and the mailbox has one task for each object in it. A callback thread
     * holds `calling` while the listener runs, so that another thread can wait for the end of the call.
     */

    static final int MAX_BACKLOG = 256;

    private static final Logger log = LoggerFactory.getLogger(ListenerQueue.class);
    private static final int MAX_CAUSES = 10;

    private final Consumer<? super T> listener;
    private final Mailbox mailbox;
    private final Queue<T> backlog = new ArrayDeque<>();
    private final ReentrantLock calling = new ReentrantLock();
    private volatile boolean cancelled;

    ListenerQueue(Consumer<? super T> listener, Callbacks callbacks) {
        this.listener = listener;
        this.mailbox = Mailbox.on(callbacks::run, ListenerQueue::logFailure);
    }

    synchronized void add(T value) {
        backlog.add(value);
        if (backlog.size() > MAX_BACKLOG) {
            backlog.remove();
        } else {
            mailbox.post(() -> call(take()));
        }
    }

    void cancel() {
        cancelled = true;
    }

    @SuppressWarnings("LockNotBeforeTry") // The lock only waits for a running call.
    void cancelAndWait() {
        cancel();
        calling.lock();
        calling.unlock();
    }

    private synchronized T take() {
        return backlog.remove();
    }

    private void call(T value) {
        calling.lock();
        try {
            if (!cancelled) {
                listener.accept(value);
            }
        } finally {
            calling.unlock();
        }
    }

    private static void logFailure(Throwable failure) {
        LogEvent.CONFIG_LISTENER_FAILED
                .on(log)
                .setCause(withoutMessages(failure, MAX_CAUSES))
                .log("A configuration listener failed; the stack trace omits messages, which may contain values");
    }

    private static Throwable withoutMessages(Throwable failure, int causes) {
        Throwable cause = failure.getCause();
        Throwable copy = new Throwable(
                failure.getClass().getName(), cause == null || causes == 0 ? null : withoutMessages(cause, causes - 1));
        copy.setStackTrace(failure.getStackTrace());
        return copy;
    }
}
