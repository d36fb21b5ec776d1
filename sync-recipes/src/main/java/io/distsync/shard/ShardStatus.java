package io.distsync.shard;

import io.distsync.FeedStatus;

/**
 * The state of a group as this node knows it.
 *
 * @param group the name of the group
 * @param role the part that this node has in the group
 * @param count the number of shards that the group uses, or 0 if it is not known yet
 * @param members the number of members
 * @param owned the number of shards that are active on this node
 * @param unowned the number of shards that have no owner
 * @param feed whether this knowledge is current
 */
public record ShardStatus(String group, Role role, int count, int members, int owned, int unowned, FeedStatus feed) {

    /** The part that a node has in a group. */
    public enum Role {
        /** The node requests no shards: it observes the group, has the weight 0 or has left. */
        OBSERVER,

        /** The node requests shards, but has no valid lease. */
        JOINING,

        /** The node receives its share of the shards. */
        MEMBER,

        /** The node receives no shards, because the group uses another number of shards. */
        COUNT_MISMATCH
    }
}
