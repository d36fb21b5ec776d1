package io.distsync.shard;

import io.distsync.CommitBuilder;
import io.distsync.lease.Fence;
import io.distsync.lease.FencedHolder;
import io.distsync.lease.FencingToken;
import java.time.Duration;

/**
 * One uninterrupted ownership of a shard by this process. A shard that returns is a new object with a larger token.
 * Thread-safe; no method blocks or accesses the store.
 */
public interface Shard extends FencedHolder {

    /** Returns the name of the group. */
    String group();

    /** Returns the number of this shard, from 0 to {@code count() - 1}. */
    int index();

    /** Returns the number of shards in the group. */
    int count();

    /** Returns whether the key belongs to this shard. */
    default boolean contains(String key) {
        return SyncShards.shardOf(key, count()) == index();
    }

    /**
     * Returns a token that is larger than that of every earlier owner of this shard's keys, even if the number of
     * shards has changed. External resources should check it.
     */
    @Override
    FencingToken token();

    /** Returns whether new work may begin: {@link ShardListener#started} has returned, and the stop has not begun. */
    boolean isActive();

    /**
     * Returns whether this process still owns the shard, judged by its monotonic clock. A shard stays valid during an
     * orderly stop. The result turns permanently false before another member can acquire the shard.
     */
    @Override
    boolean isValid();

    /** Returns how long the shard stays valid without a renewal. During a stop, the stop timeout also limits it. */
    Duration remaining();

    /**
     * Adds two fence checks to the commit, so that it conflicts once a later owner has fenced the same topic. See {@link
     * ShardOptions#withFencedTopics}.
     *
     * @return the given builder
     */
    <V> CommitBuilder<V> fence(CommitBuilder<V> commit);

    /** Returns the two tokens that {@link #fence(CommitBuilder)} checks, for example to fence an append to an event store. */
    @Override
    Fence fence();
}
