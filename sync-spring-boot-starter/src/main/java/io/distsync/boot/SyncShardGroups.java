package io.distsync.boot;

import io.distsync.shard.Shard;
import io.distsync.shard.ShardGroup;

/** Provides the shard groups that {@code sync.shards.groups} defines. Thread-safe. */
public interface SyncShardGroups {

    /**
     * Returns a group, which a bean may keep from its construction on. The group owns shards while the application
     * context runs, and only observes at other times. The context closes it, so its {@code close} method does nothing.
     *
     * @throws IllegalArgumentException if the properties define no such group
     */
    ShardGroup group(String name);

    /**
     * Returns the shard of the innermost {@link EachShard} method on this thread.
     *
     * @throws IllegalStateException if the thread is not in such a method
     */
    Shard current();
}
