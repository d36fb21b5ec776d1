package io.distsync;

import io.distsync.backend.BackendInfo;
import io.distsync.internal.value.DeferredValue;
import io.distsync.version.Version;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The current status of a service, for health checks, metrics and operators.
 *
 * @param topics the topics that the service uses, sorted by name
 */
public record SyncStatus(BackendInfo backend, List<TopicStatus> topics) {

    public SyncStatus {
        topics = List.copyOf(topics);
    }

    /** Returns the number of writes that wait for their outcome, across all topics. */
    public long pendingUpdates() {
        return topics.stream().mapToLong(TopicStatus::pendingUpdates).sum();
    }

    /** Returns the number of topics that have a local view or a subscription. */
    public long followedTopics() {
        return topics.stream().filter(TopicStatus::isFollowed).count();
    }

    /** Returns the topics with a local view or a subscription that is not current. */
    public List<TopicStatus> notCurrent() {
        return topics.stream()
                .filter(topic -> topic.feed() != null && !topic.feed().isCurrent())
                .toList();
    }

    /**
     * The status of one topic.
     *
     * @param version the newest version that this service knows
     * @param value the newest known value, or {@code null}. Show it only to operators who may see values
     * @param feed the worst status among the views and subscriptions, or {@code null} if there are none. A subscription is stale while
     *     it cannot decode the newest value of an entry
     * @param position the newest version that a view or subscription has reached, or {@code null} if there is no view
     * @param currentAsOf when the view was last known to be current, or {@code null} if the view is current, was never
     *     current or does not exist
     * @param pendingUpdates the number of writes that wait for their outcome
     */
    public record TopicStatus(
            String name,
            String type,
            Version version,
            @Nullable Object value,
            @Nullable FeedStatus feed,
            @Nullable Version position,
            @Nullable Instant currentAsOf,
            int pendingUpdates,
            List<ListenerStatus> listeners) {

        public TopicStatus {
            listeners = List.copyOf(listeners);
        }

        /** Returns the newest known value. This call decodes a mutable value, so a status costs nothing for values that nobody reads. */
        @Override
        public @Nullable Object value() {
            return DeferredValue.resolve(value);
        }

        /** Returns whether the service has a view of the topic or of one of its entries, or a subscription to it. */
        public boolean isFollowed() {
            return feed != null;
        }
    }

    /**
     * The status of one listener.
     *
     * @param name the listener's registered name, or the name of its class
     * @param lag the number of published changes that the listener has not yet received
     * @param delivered the number of calls that returned normally
     * @param failed the number of calls that threw an exception
     * @param resets the number of resets
     */
    public record ListenerStatus(String name, Delivery delivery, long lag, long delivered, long failed, long resets) {}
}
