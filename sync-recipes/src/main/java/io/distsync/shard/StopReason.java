package io.distsync.shard;

/** The reason why a shard stops on this member. */
public enum StopReason {
    /** The members, their weights or the number of shards have changed. */
    REASSIGNED,

    /** The group or its {@link SyncShards} was closed. */
    CLOSED,

    /** The listener threw an exception. The shard starts again after a back-off. */
    FAILED,

    /** The lease has expired, or the store has lost the ownership. Another member may already own the shard. */
    LOST
}
