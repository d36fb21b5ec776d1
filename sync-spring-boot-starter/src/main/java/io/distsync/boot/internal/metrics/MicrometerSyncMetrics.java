package io.distsync.boot.internal.metrics;

import io.distsync.SyncMetrics;
import io.distsync.SyncService;
import io.distsync.TopicOwner;
import io.distsync.TopicOwner.Trait;
import io.distsync.time.TimeSource;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the {@code sync.*} meters that have a topic tag. To bound cardinality, only the first {@code maxTopics}
 * topics get their own tag value, and the rest share {@value #OTHER}. The topics of an owner with {@link
 * Trait#SHARED_METERS}, such as all locks, share one value, because they would quickly exhaust the limit.
 */
public final class MicrometerSyncMetrics implements SyncMetrics {

    /** The tag value of all topics beyond the limit. */
    static final String OTHER = "other";

    private final MeterRegistry registry;
    private final ServiceMeters services;
    private final TopicStatusCache statusCache;
    private final int maxTopics;
    private final ConcurrentHashMap<String, TopicMeters> metersByTag = new ConcurrentHashMap<>();

    /** The meters tagged {@value #OTHER}, or {@code null} until the limit is exceeded. */
    private volatile @Nullable TopicMeters overflowMeters;

    public MicrometerSyncMetrics(
            MeterRegistry registry,
            ServiceMeters services,
            Supplier<SyncService> service,
            TimeSource time,
            int maxTopics) {
        this.registry = registry;
        this.services = services;
        this.statusCache = new TopicStatusCache(
                service, time, topic -> metersByTag.containsKey(tagOf(topic)) ? tagOf(topic) : OTHER);
        this.maxTopics = maxTopics;
    }

    @Override
    public void opened(String topic) {
        meters(topic);
        services.opened(topic);
    }

    @Override
    public void committed(String topic, int updates, Duration elapsed) {
        meters(topic).committed(updates, elapsed);
    }

    @Override
    public void conflict(String topic) {
        meters(topic).conflicts().increment();
    }

    @Override
    public void notApplied(String topic, int updates) {
        meters(topic).notApplied().increment(updates);
    }

    @Override
    public void unknown(String topic, int updates) {
        meters(topic).unknown().increment(updates);
    }

    @Override
    public void delivered(String topic, boolean failed) {
        meters(topic).delivered(failed);
    }

    @Override
    public void reset(String topic) {
        meters(topic).resets().increment();
    }

    @Override
    public void undecodable(String topic) {
        meters(topic).undecodable().increment();
    }

    private TopicMeters meters(String topic) {
        String tag = tagOf(topic);
        TopicMeters existing = metersByTag.get(tag);
        if (existing == null) {
            existing = overflowMeters;
        }
        return existing == null ? register(tag) : existing;
    }

    /** Returns the topic name, or {@code prefix*} for a grouped topic. Topic names cannot contain an asterisk. */
    private static String tagOf(String topic) {
        return TopicOwner.of(topic)
                .filter(owner -> owner.has(Trait.SHARED_METERS))
                .map(owner -> owner.prefix() + '*')
                .orElse(topic);
    }

    private synchronized TopicMeters register(String topic) {
        TopicMeters existing = metersByTag.get(topic);
        if (existing != null) {
            return existing;
        }
        if (metersByTag.size() < maxTopics) {
            TopicMeters created = TopicMeters.register(registry, topic, statusCache);
            metersByTag.put(topic, created);
            return created;
        }
        TopicMeters overflow =
                overflowMeters == null ? TopicMeters.register(registry, OTHER, statusCache) : overflowMeters;
        overflowMeters = overflow;
        return overflow;
    }
}
