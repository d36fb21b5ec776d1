package io.distsync.registry;

import io.distsync.backend.Subscription;
import io.distsync.concurrent.Mailbox;
import io.distsync.internal.recipe.Callbacks;
import io.distsync.log.LogEvent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Delivers the previous and the latest value to one listener. Changes during a call are coalesced into one more call. */
final class Watcher<T> implements Subscription {

    /*
     * Threads. Any thread may call wake(). The mailbox runs the listener on a callback thread and guards "delivered".
     * Each call holds "callLock", so close() can wait for it. The lock is reentrant, so the listener may call close().
     */

    private static final Logger log = LoggerFactory.getLogger(Watcher.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final Mailbox mailbox;
    private final Supplier<T> latest;
    private final BiConsumer<? super T, ? super T> listener;
    private final List<Watcher<T>> watchers;
    private final ReentrantLock callLock = new ReentrantLock();

    /** Limits the mailbox to one waiting task, however long the listener blocks. */
    private final AtomicBoolean deliveryQueued = new AtomicBoolean();

    private @Nullable T delivered;
    private volatile boolean closed;

    /**
     * @param initial the previous value for the first call
     * @param watchers the list that contains this watcher from {@link #start} until {@link #close}
     */
    Watcher(
            Callbacks callbacks,
            @Nullable T initial,
            Supplier<T> latest,
            BiConsumer<? super T, ? super T> listener,
            List<Watcher<T>> watchers) {
        this.mailbox = Mailbox.on(callbacks::run, Watcher::logFailure);
        this.delivered = initial;
        this.latest = latest;
        this.listener = listener;
        this.watchers = watchers;
    }

    Watcher<T> start() {
        watchers.add(this);
        wake();
        return this;
    }

    /** Signals that the value may have changed. */
    void wake() {
        if (!closed && !deliveryQueued.getAndSet(true)) {
            mailbox.post(this::deliver);
        }
    }

    private void deliver() {
        deliveryQueued.set(false);
        @Nullable T before = delivered;
        T after = latest.get();
        delivered = after;
        callLock.lock();
        try {
            if (!closed && after != before) {
                listener.accept(before, after);
            }
        } finally {
            callLock.unlock();
        }
    }

    private static void logFailure(Throwable failure) {
        LogEvent.REGISTRY_LISTENER_FAILED.on(log).setCause(failure).log("A registry listener failed");
    }

    @Override
    public void close() {
        closed = true;
        watchers.remove(this);
        try {
            if (callLock.tryLock(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                callLock.unlock();
            } else {
                LogEvent.REGISTRY_LISTENER_OUTLASTED_CLOSE
                        .on(log)
                        .log(
                                "A registry listener was still running {} after its subscription was closed",
                                CLOSE_TIMEOUT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
