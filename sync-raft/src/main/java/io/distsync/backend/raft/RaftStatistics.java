package io.distsync.backend.raft;

import java.time.Duration;

/**
 * The measurements of one Raft member. The counts and times are totals since the member started.
 *
 * @param stateBytes the estimated heap memory of all entries and retained changes
 * @param quotaBytes the limit on the state that applies while this member leads
 * @param fsyncs how often the member has forced its log to disk
 * @param fsyncTime the time that these operations took
 * @param snapshotsSent the snapshots that the member has transferred to other members
 * @param snapshotsReceived the snapshots that the member has received and loaded
 * @param failedTransfers the transfers of this member that failed, not counting attempts to reach a stopped member
 */
public record RaftStatistics(
        long stateBytes,
        long quotaBytes,
        long fsyncs,
        Duration fsyncTime,
        long snapshotsSent,
        long snapshotsReceived,
        long failedTransfers) {}
