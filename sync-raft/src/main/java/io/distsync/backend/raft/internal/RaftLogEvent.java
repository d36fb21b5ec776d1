package io.distsync.backend.raft.internal;

import io.distsync.logging.DocumentedLogEvent;
import org.slf4j.event.Level;

/** The events that the Raft backend logs. */
public enum RaftLogEvent implements DocumentedLogEvent {
    CLUSTER_FORMED(
            "sync.raft.cluster_formed",
            Level.INFO,
            "a member with an empty directory formed or discovered its cluster"),
    LEADER_CHANGED("sync.raft.leader_changed", Level.INFO, "the cluster has a new leader"),
    LEADER_UNREACHABLE(
            "sync.raft.leader_unreachable",
            Level.WARN,
            "the voters reply to the leader but cannot call it; it hands its role over"),
    MEMBERS_CHANGED("sync.raft.members_changed", Level.INFO, "the leader added, replaced or removed a member"),
    MAJORITY_LOST(
            "sync.raft.majority_lost", Level.WARN, "the member reaches no majority; calls fail and views are stale"),
    CAUGHT_UP("sync.raft.caught_up", Level.INFO, "the member reaches a majority and is up to date"),
    WAITING(
            "sync.raft.waiting",
            Level.WARN,
            "the member cannot form or join its cluster yet, or a configured member belongs to another cluster"),
    MEMBER_FAILED(
            "sync.raft.member_failed",
            Level.ERROR,
            "the Raft server stopped, for example on a full disk; the member restarts it"),
    SNAPSHOT_FAILED(
            "sync.raft.snapshot_failed",
            Level.WARN,
            "a snapshot could not be written; the Raft log grows until one succeeds"),
    SNAPSHOT_INSTALLED(
            "sync.raft.snapshot_installed", Level.INFO, "the member replaced its state with the leader's snapshot"),
    SNAPSHOT_DAMAGED(
            "sync.raft.snapshot_damaged",
            Level.WARN,
            "the leader found its snapshot file damaged while sending it, and writes a new one"),
    TRANSFER_FAILED(
            "sync.raft.transfer_failed", Level.WARN, "the transfer of a snapshot failed; the leader repeats it"),
    REPLICATION_FAILED(
            "sync.raft.replication_failed",
            Level.WARN,
            "the leader could not send its log to a member; it steps down, and the next leader continues"),
    DISK_STALLED(
            "sync.raft.disk_stalled",
            Level.ERROR,
            "a write to the Raft log does not finish; a leader hands its role over"),
    DIRECTORY_DAMAGED(
            "sync.raft.directory_damaged",
            Level.WARN,
            "the member set its damaged files aside and rejoins with an empty directory"),
    LOG_DISCARDED(
            "sync.raft.log_discarded",
            Level.WARN,
            "the member discarded a damaged end of its log, as the operator requested"),
    OFFLINE_READ_INCOMPLETE(
            "sync.raft.offline_read_incomplete",
            Level.WARN,
            "an offline read stopped at a damaged log entry and lacks the later changes"),
    EXPORTED(
            "sync.raft.exported",
            Level.WARN,
            "a backup was written from a stopped member's directory; it may lack the latest commits"),
    HISTORY_TRIMMED(
            "sync.raft.history_trimmed",
            Level.WARN,
            "the leader trims histories below their retention to stay within the quota"),
    STATE_LARGE("sync.raft.state_large", Level.WARN, "the state has reached 80 % of its quota"),
    STATE_DIFFERS("sync.raft.state_differs", Level.ERROR, "another member has a different state at the same log index"),
    CALLER_REJECTED(
            "sync.raft.caller_rejected", Level.WARN, "a caller's certificate is trusted but names no member's host"),
    COMMAND_FAILED(
            "sync.raft.command_failed",
            Level.ERROR,
            "a bug in the library; the outcome of the affected call is unknown");

    @SuppressWarnings("ImmutableEnumChecker") // The definition is immutable.
    private final Definition definition;

    RaftLogEvent(String id, Level level, String meaning) {
        this.definition = new Definition(id, level, meaning);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
