package io.distsync.backend.support;

import io.distsync.backend.ChangeListener;
import io.distsync.internal.backend.feed.FeedObserver;
import io.distsync.internal.backend.feed.MergingListener;
import io.distsync.internal.log.LogEvent;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the listener of one subscription until it is muted, and logs its exceptions. This class is thread-safe. */
final class GuardedListener {

    // Operators configure the logger of the public class.
    private static final Logger log = LoggerFactory.getLogger(Follower.class);

    private final String topic;
    private final ChangeListener listener;
    private final @Nullable FeedObserver observer;
    private final ReentrantLock calling = new ReentrantLock();
    private volatile boolean muted;

    GuardedListener(String topic, ChangeListener listener, @Nullable FeedObserver observer) {
        this.observer = observer;
        this.topic = topic;
        this.listener = Objects.requireNonNull(listener, "listener");
    }

    boolean mergesChanges() {
        return listener instanceof MergingListener;
    }

    String prefix() {
        return listener instanceof MergingListener merging ? merging.prefix() : "";
    }

    @Nullable
    FeedObserver observer() {
        return observer;
    }

    void onPhase(MergingListener.Phase phase) {
        if (observer != null) {
            call((target, next) -> ((MergingListener) target).onPhase(next), phase);
        }
    }

    boolean wantsPayloads() {
        return listener.wantsPayloads();
    }

    /** Takes the argument separately, so that delivering a commit allocates no lambda. */
    <A> void call(BiConsumer<ChangeListener, A> callback, A argument) {
        calling.lock();
        try {
            if (!muted) {
                callback.accept(listener, argument);
            }
        } catch (Throwable e) {
            LogEvent.FOLLOWER_LISTENER_FAILED
                    .on(log)
                    .setCause(e)
                    .log("Listener of topic '{}' failed; delivery continues", topic);
        } finally {
            calling.unlock();
        }
    }

    /** Suppresses all further callbacks, and waits for a callback that is running on another thread. */
    void mute() {
        muted = true;
        call((target, nothing) -> {}, topic);
    }
}
