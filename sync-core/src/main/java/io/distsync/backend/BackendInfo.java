package io.distsync.backend;

import io.distsync.version.Limits;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The properties and the current health of a backend.
 *
 * @param name the mode as users configure it, such as {@code local}
 * @param serializes whether the backend encodes payloads; if not, only payloads that are already encoded have a size
 * @param maxPayloadBytes the maximum total size of the payloads in one commit
 * @param unreachableSince the time when the store stopped responding, or {@code null} while it responds
 * @param details information for operators, such as the effective durability; must not contain secrets
 * @param broadcast the health of a separate system that delivers changes to subscribers, or {@code null} if the store
 *     delivers them itself
 */
public record BackendInfo(
        String name,
        boolean serializes,
        int maxPayloadBytes,
        @Nullable Instant unreachableSince,
        Map<String, String> details,
        @Nullable Broadcast broadcast) {

    /**
     * The key of the {@linkplain #details detail} by which a backend declares that the clock of its store can stand
     * still, so that leases last longer than their time to live. The value says when, such as "while no member leads".
     * A minimum hold of a lock then also ends by the clocks of the nodes, with a tolerance of 30 seconds.
     */
    public static final String CLOCK_PAUSES = "clockPauses";

    /**
     * The key of the {@linkplain #details detail} by which a backend declares how much an event store may hold, unless
     * the application sets a limit. The value is a positive number of bytes, or {@link #UNLIMITED}. Without this detail,
     * the limit is a quarter of the maximum heap, and at most 256 MiB.
     */
    public static final String EVENT_CAPACITY = "eventCapacity";

    /** The {@link #EVENT_CAPACITY} of a store that only its disk limits. */
    public static final String UNLIMITED = "unlimited";

    /**
     * The key of a detail that is present while commits wait for locks of other transactions. Its value is the number of
     * milliseconds within which the store applies or refuses such a commit. A call whose timeout ends meanwhile waits for that
     * reply, so that its outcome is known.
     */
    public static final String LOCK_WAIT_MILLIS = "lockWaitMillis";

    /**
     * The key of the {@linkplain #details detail} by which a backend declares the most bytes that its store can hold, as a
     * decimal number. A restore refuses a larger backup before it writes anything.
     */
    public static final String QUOTA_BYTES = "quotaBytes";

    /**
     * The key of the {@linkplain #details detail} by which a backend declares that a request may succeed although {@link
     * #unreachableSince} is set: its first connection attempt is still running, or only some of its servers are down. The first
     * read of a view then waits for the store. The value is {@code true}.
     */
    public static final String MAY_RESPOND = "mayRespond";

    /**
     * The key of the {@linkplain #details detail} by which a backend declares that its store refuses this node until an operator
     * acts, as for a wrong password. Unlike an outage, a refusal keeps a node unready while its views cannot load. The value is
     * {@code true}.
     */
    public static final String REFUSED = "refused";

    /**
     * The key of the {@linkplain #details detail} by which a backend declares that no other process can use its store. A cron
     * job then needs no explicit time zone. The value is {@code true}.
     */
    public static final String SINGLE_PROCESS = "singleProcess";

    /**
     * The key of the {@linkplain #details detail} by which a backend declares that its subscriptions become {@linkplain
     * FeedState#STALE stale} even if the store has never responded. The starter then reports the same state for a subscription
     * that waits for its check for an unfinished restore. The value is {@code true}.
     */
    public static final String STARTS_STALE = "startsStale";

    /**
     * The key of the {@linkplain #details detail} by which a backend declares that its settings let a failover lose
     * acknowledged commits. The value names the loss and its remedy, such as "acknowledged commits, unless
     * sync.redis.replicas is positive". The health details of an application with an event store then contain a warning.
     */
    public static final String FAILOVER_LOSES = "failoverLoses";

    /**
     * The key of the {@linkplain #details detail} by which a backend reports how many commits it has given up {@linkplain
     * #broadcast broadcasting} since its start, as a decimal number. The detail is absent while there are none.
     */
    public static final String LOST_BROADCASTS = "lostBroadcasts";

    public BackendInfo {
        if (maxPayloadBytes < 1) {
            throw new IllegalArgumentException("maxPayloadBytes must be positive, but is " + maxPayloadBytes);
        }
        details = Map.copyOf(details);
        String capacity = details.get(EVENT_CAPACITY);
        if (capacity != null && !capacity.equals(UNLIMITED) && !capacity.matches("[1-9][0-9]{0,17}")) {
            throw new IllegalArgumentException(EVENT_CAPACITY + " must be '" + UNLIMITED
                    + "' or a positive number of at most 18 digits, but is '" + capacity + "'");
        }
    }

    /** Creates the information for a store that delivers its changes itself. */
    public BackendInfo(
            String name,
            boolean serializes,
            int maxPayloadBytes,
            @Nullable Instant unreachableSince,
            Map<String, String> details) {
        this(name, serializes, maxPayloadBytes, unreachableSince, details, null);
    }

    /**
     * The health of a separate system that delivers the changes of a store. A failure of this system loses no commits,
     * because subscriptions read missing changes from the store.
     *
     * @param system the name of the system, such as {@code kafka}
     * @param unreachableSince the time when the system stopped responding, or {@code null} while it responds
     * @param pending the number of commits, from all nodes, whose broadcast is not confirmed yet
     * @param problem the reason why a broadcast fails although the system responds, or {@code null}
     */
    public record Broadcast(
            String system,
            @Nullable Instant unreachableSince,
            long pending,
            @Nullable String problem) {

        /** Returns whether the system is reachable and has no known problem. */
        public boolean isWell() {
            return unreachableSince == null && problem == null;
        }
    }

    /** Returns the information for a reachable store that encodes payloads and has the default limits. */
    public static BackendInfo of(String name) {
        return new BackendInfo(name, true, Limits.DEFAULT_MAX_PAYLOAD_BYTES, null, Map.of());
    }
}
