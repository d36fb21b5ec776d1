package io.distsync.internal.recipe.queue;

import io.distsync.CommitOutcome;
import io.distsync.CommitOutcome.Written;
import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.TopicOwner;
import io.distsync.TopicOwner.Trait;
import io.distsync.Versioned;
import io.distsync.backend.BackendInfo;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.internal.context.TopicPriority;
import io.distsync.internal.recipe.inventory.NamedTopics;
import io.distsync.internal.recipe.inventory.TopicContents;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The entries that keep locks busy for a minimum time, even after a release or a crash. Each lock has a topic with at
 * most one marker. Only the holder of the lock may begin or replace its marker. All methods block.
 *
 * <p>The store ends a marker through a {@linkplain LeaseOptions#ttl fixed lease}, so the clocks of the nodes do not
 * matter. But the clock of some stores {@linkplain BackendInfo#CLOCK_PAUSES can stand still}. The marker therefore also
 * contains its end by the clock of its writer, and on such a store a node ignores a marker that is overdue by its own
 * clock.
 */
public final class MinimumHoldMarkers {

    private static final TopicOwner OWNER =
            TopicPriority.QUEUE.declareOwner("held:", Trait.UNTRACED, Trait.SHARED_METERS);

    /** The clocks of two nodes may differ by this much without shortening a minimum hold. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(30);

    /** The key of the marker. */
    public static final String KEY = "at-least-for";

    /** The same idle expiry as for lock topics, because the number of lock names is unbounded. */
    private static final Duration IDLE_EXPIRY = Duration.ofMinutes(1);

    private final SyncService service;
    private final TimeSource time;

    public MinimumHoldMarkers(SyncService service, TimeSource time) {
        this.service = service;
        this.time = time;
    }

    /**
     * Starts a minimum hold, unless an earlier one is still active.
     *
     * @param period the minimum hold time, or zero to only check for an active hold
     * @return whether no earlier minimum hold was active
     */
    public boolean begin(String lock, Duration period) {
        if (!period.isZero()) {
            return marker(lock).begin(period);
        }
        try (SyncMap<String> map = service.map(topic(lock))) {
            return map.get(KEY).map(Versioned::value).map(this::hasEnded).orElse(true);
        }
    }

    /** Returns a marker that has not begun. */
    public Marker marker(String lock) {
        return new Marker(lock);
    }

    /** One marker, which its writer can still move after it has lost the lock. One thread at a time may use it. */
    public final class Marker {

        private final String lock;

        /** The values of the writes with an unknown outcome. They identify this marker until a reply gives its version. */
        private final Set<String> unconfirmed = new HashSet<>();

        private Version version = Version.ABSENT;

        private Marker(String lock) {
            this.lock = lock;
        }

        /** Stores the marker, and returns whether no other one was active. */
        public boolean begin(Duration period) {
            return write(period, current -> current == null || hasEnded(current.value()));
        }

        /** Lets the marker end after the period, which may be zero. Returns {@code false} if it has already ended. */
        public boolean move(Duration period) {
            return (!version.isAbsent() || period.isZero())
                    && write(period, current -> current != null && unconfirmed.contains(current.value()));
        }

        private boolean write(Duration period, Predicate<@Nullable Versioned<String>> mayReplace) {
            String end = endOf(period);
            try (SyncMap<String> map = service.map(topic(lock))) {
                for (Version expected = version; ; ) {
                    Version checked = expected;
                    CommitOutcome<String> outcome = map.commit(commit -> {
                        commit.expect(KEY, checked);
                        if (period.isZero()) {
                            commit.delete(KEY);
                        } else {
                            commit.put(KEY, end, LeaseOptions.ttl(period));
                        }
                    });
                    if (!(outcome instanceof CommitOutcome.Conflict<String> conflict)) {
                        List<Written<String>> written = ((CommitOutcome.Committed<String>) outcome).written();
                        version = period.isZero()
                                ? Version.ABSENT
                                : written.get(0).versioned().version();
                        unconfirmed.clear();
                        return true;
                    }
                    Versioned<String> current = conflict.failed().get(0).current();
                    if (!mayReplace.test(current)) {
                        return false;
                    }
                    expected = current == null ? Version.ABSENT : current.version();
                }
            } catch (OutcomeUnknownException e) {
                unconfirmed.add(end);
                throw e;
            }
        }
    }

    /** Replaces the minimum hold with one that starts at this call. A period of zero ends the minimum hold. */
    public void replace(String lock, Duration period) {
        try (SyncMap<String> map = service.map(topic(lock))) {
            if (period.isZero()) {
                boolean unused = map.remove(KEY);
            } else {
                var unused = map.put(KEY, endOf(period), LeaseOptions.ttl(period));
            }
        }
    }

    /** Returns the topic of the marker of a lock. */
    public static Topic<String> topic(String lock) {
        return topicNamed(OWNER.topicName(lock));
    }

    private static Topic<String> topicNamed(String topicName) {
        return Topic.of(topicName, String.class).withIdleExpiry(IDLE_EXPIRY);
    }

    /** Returns the topics of all markers, for the inventory. */
    public NamedTopics<String> namedTopics() {
        return new NamedTopics<>(service, OWNER.prefix(), String.class, MinimumHoldMarkers::topicNamed);
    }

    /** Returns the marker in a topic, unless its minimum hold has ended. */
    public Optional<TopicContents.Item<String>> active(TopicContents<String> topic) {
        return topic.get(KEY).filter(marker -> marker.value() == null || !hasEnded(marker.value()));
    }

    private String endOf(Duration period) {
        return time.instant().plus(period).toString();
    }

    private boolean hasEnded(String end) {
        return isOverdue(end, time.instant())
                && service.status().backend().details().containsKey(BackendInfo.CLOCK_PAUSES);
    }

    private static boolean isOverdue(String end, Instant now) {
        try {
            return !now.minus(CLOCK_TOLERANCE).isBefore(Instant.parse(end));
        } catch (DateTimeParseException e) {
            return false; // The markers of earlier releases are empty, and only their lease ends them.
        }
    }
}
