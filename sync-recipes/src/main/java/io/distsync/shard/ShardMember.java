package io.distsync.shard;

import io.distsync.internal.message.Ranges;
import java.util.Objects;

/**
 * The stored description of a member.
 *
 * @param count the number of shards with which the member joined; all shards that it owns refer to this number
 * @param weight 0 while the member hands over its shards
 */
record ShardMember(String name, int count, int weight, int maxShards) {

    ShardMember {
        Objects.requireNonNull(name, "name");
        checkCount("count", count);
        checkWeight(weight);
        checkCount("maxShards", maxShards);
    }

    ShardMember withWeight(int value) {
        return new ShardMember(name, count, value, maxShards);
    }

    boolean requestsShards() {
        return weight > 0;
    }

    static void checkCount(String setting, int count) {
        Ranges.check(setting, count, 1, SyncShards.MAX_SHARDS);
    }

    static void checkWeight(int weight) {
        Ranges.check("weight", weight, 0, ShardOptions.MAX_WEIGHT);
    }
}
