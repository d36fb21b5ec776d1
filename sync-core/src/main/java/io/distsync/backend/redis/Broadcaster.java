package io.distsync.backend.redis;

import io.distsync.backend.Change;
import io.distsync.version.Version;
import java.util.List;

/**
 * An external system, such as Kafka, that delivers changes to subscriptions and to other consumers. With a broadcaster,
 * each commit atomically adds its id to the {@link Outbox}, and Redis publishes only the new head.
 *
 * <p>Any thread may call the methods. They must not block.
 */
public interface Broadcaster {

    /**
     * Returns whether the broadcaster currently accepts commits. While it does not, this node leaves overdue commits in
     * the outbox for other nodes.
     */
    boolean isAble();

    /** Returns whether so many commits are in flight that further ones would only wait. The outbox then pauses. */
    default boolean isFull() {
        return false;
    }

    /**
     * Returns whether the broadcaster currently delivers the changes of the topic to this node. If so, subscriptions
     * wait up to a second for an announced change. Otherwise they read it from the log immediately.
     */
    boolean brings(String topic);

    /**
     * Broadcasts an overdue commit. Its sender may have stopped, or it has no sender, as with an expiry. Another
     * broadcast of the commit may be in flight or complete. The broadcaster must report success to {@link
     * Outbox#confirm}.
     */
    void broadcast(String topic, List<Change> commit);

    /**
     * Signals that a node without a broadcaster writes to the topic, so its commits are never broadcast. Only some of these commits
     * cause a call.
     */
    default void onBypassed(String topic) {}

    /**
     * Signals that the broadcaster has brought a commit that this store does not have. Subscriptions never receive such commits.
     * Only some of them cause a call.
     */
    default void onForeign(String topic, Version version) {}
}
