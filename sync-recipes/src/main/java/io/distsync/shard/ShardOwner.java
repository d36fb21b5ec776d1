package io.distsync.shard;

import io.distsync.lease.FencingToken;

/**
 * The last known owner of a shard.
 *
 * @param shard the number of the shard
 * @param name the {@linkplain SyncShards.Builder#owner(String) name} of the owning process
 * @param token the fencing token of this ownership
 */
public record ShardOwner(int shard, String name, FencingToken token) {}
