package io.distsync.boot.internal.shard;

import io.distsync.boot.internal.method.InterceptedMethod;

/** The resolved attributes of an {@link io.distsync.boot.EachShard} method. */
public record ShardMethod(String group) {

    public static ShardMethod of(InterceptedMethod method, String group, SyncShardsProperties properties) {
        if (method.returnType() != void.class) {
            throw method.invalid("returns a value, but runs once for each shard.", "Change the return type to void.");
        }
        if (!properties.groups().containsKey(group)) {
            throw method.invalid(
                    "uses the shard group '" + group + "', which is not defined.",
                    "Set " + SyncShardsProperties.property(group, "count") + " to the number of shards.");
        }
        return new ShardMethod(group);
    }
}
