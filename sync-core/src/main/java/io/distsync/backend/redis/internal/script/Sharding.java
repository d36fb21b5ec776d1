package io.distsync.backend.redis.internal.script;

/** How a Redis distributes its keys. All sharded forms have the same keys and channels (ADR 0054). */
public enum Sharding {
    /** One server has all keys. */
    NONE,
    /** The node sends each request to the primary of its slot. */
    CLUSTER,
    /** One address forwards each request to the shard of its slot. */
    PROXY;

    /** Returns whether the keys of a script must share a slot. */
    public boolean hasSlots() {
        return this != NONE;
    }
}
