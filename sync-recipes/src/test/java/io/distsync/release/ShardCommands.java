package io.distsync.release;

import io.distsync.lease.FencingToken;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The commands for shards. A node has at most one membership in each group. */
interface ShardCommands {

    int SHARDS = 8;

    record Owner(int shard, String name, FencingToken token) {}

    void joinGroup(String group, Duration lease);

    void leaveGroup(String group);

    void setWeight(String group, int weight);

    /** Returns the token of each shard that this node has started and not yet stopped. */
    Map<Integer, FencingToken> runningShards(String group);

    /** Returns the owners as an observer sees them. */
    List<Owner> shardOwners(String group);

    /** Writes with the fence of this node's latest ownership of a shard, even if that has ended. */
    boolean writeAsOwner(String group, int shard);

    int shardOf(String key, int count);
}
