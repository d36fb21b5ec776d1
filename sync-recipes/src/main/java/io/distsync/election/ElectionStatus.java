package io.distsync.election;

import io.distsync.lease.FencingToken;
import org.jspecify.annotations.Nullable;

/**
 * The state of one election as this node knows it.
 *
 * @param leader the last known leader, or {@code null} if there is none
 * @param term the fencing token of this node's valid term, or {@code null} if it does not lead
 */
public record ElectionStatus(
        String name, @Nullable Leader leader, @Nullable FencingToken term) {

    /** Returns a copy whose missing components come from the other status. */
    ElectionStatus or(ElectionStatus other) {
        return new ElectionStatus(name, leader == null ? other.leader : leader, term == null ? other.term : term);
    }
}
