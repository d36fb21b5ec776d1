package io.distsync.boot.internal.shard;

import static io.distsync.boot.autoconfigure.InvalidSyncPropertyException.checkRange;

import io.distsync.shard.ShardOptions;
import io.distsync.shard.SyncShards;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for shards.
 *
 * @param lease Time for which a crashed member keeps its shards. From 100ms to 365d.
 * @param stopTimeout Time for which a hand-over waits for the work on a shard. From 100ms to 365d.
 * @param settleTime Time for which an imbalance lasts before shards move between live members. From 0 to 365d.
 * @param restartDelay Time for which the shards of a departed member wait for a replacement. From 0 to 365d.
 * @param groups Groups that the application joins while it runs, by name.
 */
@ConfigurationProperties("sync.shards")
public record SyncShardsProperties(
        @DefaultValue("15s") Duration lease,
        @DefaultValue("15s") Duration stopTimeout,
        @DefaultValue("3s") Duration settleTime,
        @DefaultValue("0s") Duration restartDelay,
        @DefaultValue Map<String, Group> groups) {

    private static final Duration MIN_TIMEOUT = Duration.ofMillis(100);

    public SyncShardsProperties {
        checkRange("sync.shards.lease", lease, MIN_TIMEOUT, Limits.MAX_LEASE);
        checkRange("sync.shards.stop-timeout", stopTimeout, MIN_TIMEOUT, Limits.MAX_LEASE);
        checkRange("sync.shards.settle-time", settleTime, Duration.ZERO, Limits.MAX_LEASE);
        checkRange("sync.shards.restart-delay", restartDelay, Duration.ZERO, Limits.MAX_LEASE);
        groups = Map.copyOf(groups);
        groups.forEach((name, group) -> {
            checkRange(property(name, "count"), group.count(), 1, SyncShards.MAX_SHARDS);
            checkRange(property(name, "weight"), group.weight(), 0, ShardOptions.MAX_WEIGHT);
            checkRange(property(name, "max-shards"), group.maxShards(), 1, SyncShards.MAX_SHARDS);
        });
    }

    /**
     * The properties of one group.
     *
     * @param count Number of shards. From 1 to 10000.
     * @param weight Share of the shards that this node owns, relative to other members. From 0 to 1000.
     * @param maxShards Maximum number of shards that this node owns. From 1 to 10000.
     * @param listener Name of the ShardListener bean that works on the shards.
     * @param fencedTopics Names of the Topic and EventStore beans in which a new owner raises its fences before it starts.
     */
    public record Group(
            int count,
            @DefaultValue("1") int weight,
            @DefaultValue("10000") int maxShards,
            @Nullable String listener,
            @DefaultValue List<String> fencedTopics) {

        public Group {
            fencedTopics = List.copyOf(fencedTopics);
        }
    }

    public ShardOptions options() {
        return ShardOptions.defaults()
                .withLease(lease)
                .withStopTimeout(stopTimeout)
                .withSettleTime(settleTime)
                .withRestartDelay(restartDelay);
    }

    static String property(String group, String setting) {
        return "sync.shards.groups." + group + "." + setting;
    }
}
