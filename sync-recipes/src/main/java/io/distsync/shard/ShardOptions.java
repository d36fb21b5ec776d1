package io.distsync.shard;

import io.distsync.Topic;
import io.distsync.internal.message.Ranges;
import io.distsync.internal.recipe.lease.LeaseKeeper;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.List;

/**
 * The settings of one member. Immutable; the {@code with} methods return copies and throw {@link
 * IllegalArgumentException} for a value that is out of range.
 */
public record ShardOptions(
        Duration lease,
        Duration stopTimeout,
        Duration settleTime,
        Duration restartDelay,
        int weight,
        int maxShards,
        List<Topic<?>> fencedTopics) {

    /** The maximum weight of a member. */
    public static final int MAX_WEIGHT = 1_000;

    public ShardOptions {
        LeaseKeeper.checkLease("lease", lease);
        LeaseKeeper.checkLease("stopTimeout", stopTimeout);
        Ranges.check("settleTime", settleTime, Duration.ZERO, Limits.MAX_LEASE);
        Ranges.check("restartDelay", restartDelay, Duration.ZERO, Limits.MAX_LEASE);
        ShardMember.checkWeight(weight);
        ShardMember.checkCount("maxShards", maxShards);
        fencedTopics = List.copyOf(fencedTopics);
    }

    /** Returns the defaults, which the {@code with} methods state. */
    public static ShardOptions defaults() {
        Duration lease = Duration.ofSeconds(15);
        return new ShardOptions(
                lease, lease, Duration.ofSeconds(3), Duration.ZERO, 1, SyncShards.MAX_SHARDS, List.of());
    }

    /** Sets how long a crashed member keeps its shards. The default is 15 seconds, and the minimum is 100 ms. */
    public ShardOptions withLease(Duration value) {
        return new ShardOptions(value, stopTimeout, settleTime, restartDelay, weight, maxShards, fencedTopics);
    }

    /** Sets how long a hand-over waits for the work on a shard. The default is 15 seconds, and the minimum is 100 ms. */
    public ShardOptions withStopTimeout(Duration value) {
        return new ShardOptions(lease, value, settleTime, restartDelay, weight, maxShards, fencedTopics);
    }

    /**
     * Sets how long an imbalance lasts before shards move between live members. The default is 3 seconds. Shards without
     * an owner do not wait for this time. If the members have different values, the shortest applies.
     */
    public ShardOptions withSettleTime(Duration value) {
        return new ShardOptions(lease, stopTimeout, value, restartDelay, weight, maxShards, fencedTopics);
    }

    /**
     * Sets how long the shards of a departed member wait, without an owner, for a replacement. The default is zero. If
     * the members have different values, the shortest applies.
     */
    public ShardOptions withRestartDelay(Duration value) {
        return new ShardOptions(lease, stopTimeout, settleTime, value, weight, maxShards, fencedTopics);
    }

    /** Sets the share of the shards relative to other members, from 0 to {@value #MAX_WEIGHT}. The default is 1. */
    public ShardOptions withWeight(int value) {
        return new ShardOptions(lease, stopTimeout, settleTime, restartDelay, value, maxShards, fencedTopics);
    }

    /** Limits the shards of this member, even if shards then have no owner. By default, a member can own all shards. */
    public ShardOptions withMaxShards(int value) {
        return new ShardOptions(lease, stopTimeout, settleTime, restartDelay, weight, value, fencedTopics);
    }

    /**
     * Sets the topics in which a new owner raises its {@linkplain Shard#fence fences} before it starts. Any other topic
     * accepts the previous owner's commits until the new owner's first commit. The default is no topic. For an event
     * store, pass its {@code topic()}.
     */
    public ShardOptions withFencedTopics(Topic<?>... value) {
        return new ShardOptions(lease, stopTimeout, settleTime, restartDelay, weight, maxShards, List.of(value));
    }
}
