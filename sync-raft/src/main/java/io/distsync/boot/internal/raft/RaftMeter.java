package io.distsync.boot.internal.raft;

import io.distsync.backend.raft.RaftStatus;
import io.distsync.boot.autoconfigure.metrics.DocumentedMeter;
import io.micrometer.core.instrument.Meter;
import java.util.List;

/** The gauges of a Raft member. */
enum RaftMeter implements DocumentedMeter {
    LEADER("sync.raft.leader", "1 if this member is the Raft leader, otherwise 0"),
    MAJORITY("sync.raft.majority", "1 if a majority has recently confirmed this member's state, otherwise 0"),
    TERM("sync.raft.term", "Current Raft term; each election increases it"),
    VOTERS("sync.raft.voters", "Number of members that vote"),
    LAG("sync.raft.lag", "Number of committed log entries that the slowest member has not confirmed"),
    APPLIED("sync.raft.applied", "Index of the last log entry that this member has applied"),
    SNAPSHOT("sync.raft.snapshot", "Index of the last log entry in this member's latest snapshot"),
    PENDING("sync.raft.pending", "Number of this member's writes that await their result"),
    TOPICS("sync.raft.topics", "Number of topics that this member stores");

    @SuppressWarnings("ImmutableEnumChecker") // The definition is immutable.
    private final Definition definition;

    RaftMeter(String name, String description) {
        this.definition = new Definition(name, Meter.Type.GAUGE, null, description, List.of());
    }

    @Override
    public Definition definition() {
        return definition;
    }

    long read(RaftStatus status) {
        return switch (this) {
            case LEADER -> status.role() == RaftStatus.Role.LEADER ? 1 : 0;
            case MAJORITY -> status.hasMajority() ? 1 : 0;
            case TERM -> status.term();
            case VOTERS ->
                status.members().stream().filter(RaftStatus.Member::voter).count();
            case LAG ->
                status.members().stream()
                        .mapToLong(RaftStatus.Member::lag)
                        .max()
                        .orElse(0);
            case APPLIED -> status.appliedIndex();
            case SNAPSHOT -> status.snapshotIndex();
            case PENDING -> status.pending();
            case TOPICS -> status.topics();
        };
    }
}
