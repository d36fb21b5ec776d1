package io.distsync.backend.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a Raft cluster as one member sees it. An index is a position in the Raft log, or -1 if there is none.
 *
 * @param name the name of this member
 * @param leader the name of the leader, or {@code null} if this member knows none
 * @param commitIndex the last entry that this member knows to be committed
 * @param appliedIndex the last entry that this member has applied
 * @param snapshotIndex the last entry in this member's latest snapshot
 * @param hasMajority whether a majority has recently confirmed that this member is up to date
 * @param ready whether this member has been up to date at least once since it started
 * @param pending the number of this member's writes that await their result
 * @param topics the number of stored topics
 * @param members the voters and listeners, sorted by name
 * @param problem a condition that may need an operator, such as a failed disk, or {@code null}
 */
public record RaftStatus(
        String name,
        Role role,
        @Nullable String leader,
        long term,
        long commitIndex,
        long appliedIndex,
        long snapshotIndex,
        boolean hasMajority,
        boolean ready,
        int pending,
        int topics,
        List<Member> members,
        @Nullable String problem) {

    public RaftStatus {
        members = List.copyOf(members);
    }

    /** The current role of a member. */
    public enum Role {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        /** The member receives the log but does not vote. */
        LISTENER,
        /** The member waits for the cluster to form or to admit it. */
        JOINING,
        /** The member is closed, or it has failed and waits for its restart. */
        DOWN
    }

    /**
     * A member of the cluster.
     *
     * @param address the {@code host:port} at which the other members reach it
     * @param lag the number of committed log entries that it has not confirmed
     */
    public record Member(String name, String address, boolean voter, long lag) {}
}
