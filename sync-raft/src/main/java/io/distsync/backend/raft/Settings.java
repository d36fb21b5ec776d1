package io.distsync.backend.raft;

import io.distsync.time.TimeSource;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The validated settings of a member. {@link RaftSyncBackend.Builder} documents them.
 *
 * @param address the address at which the other members reach this member
 * @param discardLogFrom the index of the damaged entry from which the member may discard its log, or -1
 * @param wallClock the clock that this member reports to a {@link ClockPoll}; it has no effect on the state
 */
record Settings(
        Path directory,
        String cluster,
        String name,
        Map<String, Address> voters,
        Address address,
        Address bind,
        @Nullable Tls tls,
        boolean allowPlaintext,
        Duration electionTimeout,
        Duration requestTimeout,
        Duration sweep,
        long snapshotThresholdBytes,
        int maxPending,
        int maxPayloadBytes,
        long quotaBytes,
        long discardLogFrom,
        TimeSource time,
        Clock wallClock) {

    static final int MAX_PAYLOAD_BYTES = 8 << 20;

    /** Leaves room for the longest keys, leases and headers beside the largest payload. */
    static final int MAX_COMMAND_BYTES = 15 << 20;

    /** Ratis cannot read a larger entry from its log, so this limit must never decrease. */
    static final int MAX_ENTRY_BYTES = 16 << 20;

    static final int MAX_PENDING_BYTES = 64 << 20;

    /** Bounds a membership change, which includes the transfer of the state, and a snapshot on request. */
    static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(5);

    /** The number of committed log entries by which a healthy member may trail the others. */
    static final long MAX_HEALTHY_LAG = 1_000;

    boolean isStandalone() {
        return voters.isEmpty();
    }

    /** Returns whether no other voter is configured. */
    boolean isAlone() {
        return isVoter() && voters.size() <= 1;
    }

    boolean isVoter() {
        return isStandalone() || voters.containsKey(name);
    }
}
