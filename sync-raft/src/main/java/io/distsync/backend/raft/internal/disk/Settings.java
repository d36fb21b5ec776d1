package io.distsync.backend.raft.internal.disk;

import io.distsync.time.TimeSource;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The validated settings of a member. {@code RaftSyncBackend.Builder} documents them.
 *
 * @param address the address at which the other members reach this member
 * @param discardLogFrom the index of the damaged entry from which the member may discard its log, or -1
 * @param wallClock the clock that this member reports to a {@code ClockPoll}; it has no effect on the state
 */
public record Settings(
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

    public static final int MAX_PAYLOAD_BYTES = 8 << 20;

    /** Leaves room for the longest keys, leases and headers beside the largest payload. */
    public static final int MAX_COMMAND_BYTES = 15 << 20;

    /** Ratis cannot read a larger entry from its log, so this limit must never decrease. */
    public static final int MAX_ENTRY_BYTES = 16 << 20;

    public static final int MAX_PENDING_BYTES = 64 << 20;

    /** Bounds a membership change, which includes the transfer of the state, and a snapshot on request. */
    public static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(5);

    /** The number of committed log entries by which a healthy member may trail the others. */
    public static final long MAX_HEALTHY_LAG = 1_000;

    public boolean isStandalone() {
        return voters.isEmpty();
    }

    /** Returns whether no other voter is configured. */
    public boolean isAlone() {
        return isVoter() && voters.size() <= 1;
    }

    public boolean isVoter() {
        return isStandalone() || voters.containsKey(name);
    }
}
