package io.distsync.internal.backend.feed;

import io.distsync.backend.ChangeListener;
import org.jspecify.annotations.Nullable;

/**
 * A listener that also accepts changes and a reset between the pages of a snapshot. Its subscription then holds no change back for longer
 * than one page, so a load ends however many changes happen meanwhile. The changes still start at the head of the first page.
 *
 * <p>A backend that wraps the listener may ignore the methods of this interface.
 */
public interface MergingListener extends ChangeListener {

    /** The relation of a subscription to the feed of its topic. */
    enum Phase {
        /** Reads its snapshot or the log. */
        READING,
        /** Waits until the feed has reached its position and the heads of its pages. */
        WAITING,
        JOINED,
        CLOSED
    }

    /** Returns the start of the keys that a snapshot must contain. The listener still receives the changes of all keys. */
    default String prefix() {
        return "";
    }

    /** Returns the observer of the feed. Listeners with equal observers cause one call. */
    default @Nullable FeedObserver observer() {
        return null;
    }

    /** Receives each phase, if the listener has an observer. A call of the observer follows this call and each change. */
    default void onPhase(Phase phase) {}
}
