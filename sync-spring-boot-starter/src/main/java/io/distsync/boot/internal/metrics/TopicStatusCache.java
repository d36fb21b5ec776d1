package io.distsync.boot.internal.metrics;

import io.distsync.FeedStatus;
import io.distsync.SyncService;
import io.distsync.SyncStatus;
import io.distsync.backend.FeedState;
import io.distsync.boot.internal.ViewAge;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Aggregates the service status by topic tag for the gauges. One scrape reads many gauges, so the result is cached
 * briefly.
 */
final class TopicStatusCache {

    private static final long TTL_NANOS = Duration.ofMillis(100).toNanos();
    private static final Aggregate EMPTY = new Aggregate();

    private final Supplier<SyncService> service;
    private final TimeSource time;
    private final UnaryOperator<String> tagOf;
    private @Nullable Map<String, Aggregate> aggregates;
    private long takenAtNanos;

    /** @param tagOf maps a topic name to its tag value */
    TopicStatusCache(Supplier<SyncService> service, TimeSource time, UnaryOperator<String> tagOf) {
        this.service = service;
        this.time = time;
        this.tagOf = tagOf;
    }

    synchronized Aggregate of(String tag) {
        Map<String, Aggregate> cached = aggregates;
        long now = time.nanos();
        if (cached == null || now - takenAtNanos >= TTL_NANOS) {
            cached = aggregate(service.get().status(), time.instant());
            aggregates = cached;
            takenAtNanos = now;
        }
        return cached.getOrDefault(tag, EMPTY);
    }

    private Map<String, Aggregate> aggregate(SyncStatus status, Instant now) {
        Map<String, Aggregate> byTag = new HashMap<>();
        status.topics()
                .forEach(topic -> byTag.computeIfAbsent(tagOf.apply(topic.name()), tag -> new Aggregate())
                        .add(topic, now));
        return byTag;
    }

    /** The aggregated status of the topics that share a tag value. */
    static final class Aggregate {

        private final Map<FeedState, Integer> states = new EnumMap<>(FeedState.class);
        private long pending;
        private long lag;
        private double ageSeconds = Double.NaN;

        private void add(SyncStatus.TopicStatus topic, Instant now) {
            pending += topic.pendingUpdates();
            topic.listeners().forEach(listener -> lag = Math.max(lag, listener.lag()));
            FeedStatus feed = topic.feed();
            if (feed != null) {
                states.merge(feed.state(), 1, Integer::sum);
                double age = ViewAge.of(topic, now).toMillis() / 1_000.0;
                ageSeconds = Double.isNaN(ageSeconds) ? age : Math.max(ageSeconds, age);
            }
        }

        double pending() {
            return pending;
        }

        double lag() {
            return lag;
        }

        /** Returns the age of the oldest view, or NaN if no topic has a view. */
        double ageSeconds() {
            return ageSeconds;
        }

        double topicsIn(FeedState state) {
            return states.getOrDefault(state, 0);
        }
    }
}
