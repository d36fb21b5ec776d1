package io.distsync.backend.raft;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Tells a leader that the voters cannot call it. Raft does not notice this, because replication uses only the connections that
 * the leader opens. The evidence is the absence of the reads with which each member probes its {@link Liveness}. Thread-safe.
 */
final class Reachability {

    private final String self;
    private final long patienceNanos;
    private final Set<String> callers = new HashSet<>();
    private long sinceNanos;

    Reachability(String self, Duration requestTimeout, long nowNanos) {
        this.self = self;
        this.patienceNanos = requestTimeout.toNanos() * 3 / 2; // A lagging member probes once per request timeout.
        this.sinceNanos = nowNanos;
    }

    synchronized void recordCall(String memberId) {
        callers.add(memberId);
    }

    /** Returns {@code true} once for each period in which no majority has called. */
    synchronized boolean pollUnreachable(RaftMembership membership, long nowNanos) {
        callers.add(self);
        boolean reached = membership.isMajority(callers);
        if (!reached && nowNanos - sinceNanos < patienceNanos) {
            return false;
        }
        callers.clear();
        sinceNanos = nowNanos;
        return !reached;
    }
}
