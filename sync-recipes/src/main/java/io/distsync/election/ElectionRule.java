package io.distsync.election;

import io.distsync.election.Succession.Entry;
import io.distsync.version.Version;
import org.jspecify.annotations.Nullable;

/**
 * Decides the next step of a candidate from its own state, the known entries and the time. The candidate evaluates the
 * rule again after each step, so failed writes and unknown outcomes need no special handling.
 */
final class ElectionRule {

    private ElectionRule() {}

    /**
     * The local state of a candidate.
     *
     * @param ineligibility the reason why the candidate must not lead, or {@code null} if it is eligible
     * @param queueVersion the version of its queue entry, while it holds that entry's lease
     * @param term the version of its leader entry, while it leads
     */
    record Self(
            String id,
            int priority,
            @Nullable RevocationReason ineligibility,
            @Nullable Version queueVersion,
            @Nullable Version term) {}

    sealed interface Step {}

    /**
     * Waits for a change.
     *
     * @param timeoutNanos the time until the next evaluation if nothing changes, or {@code null} for no limit
     */
    record Idle(@Nullable Long timeoutNanos) implements Step {}

    /** Waits until the replica has caught up with the candidate's last write. */
    record AwaitReplica() implements Step {}

    /** Joins the end of the queue, overwriting any earlier entry of the candidate. */
    record Join() implements Step {}

    /** Deletes the queue entry. */
    record Leave(Version queueVersion) implements Step {}

    /** Replaces the queue entry with the leader entry, provided that there is no leader. */
    record Campaign(Version queueVersion) implements Step {}

    /** Deletes the candidate's leader entry when it has no term, and optionally rejoins the queue. */
    record Vacate(Version term, boolean join) implements Step {}

    /** Ends the term. The leader entry stays until {@code revoked} has returned. */
    record EndTerm(RevocationReason reason) implements Step {}

    /** @param succession the known entries, or {@code null} if they are older than the candidate's last write */
    static Step next(Self self, @Nullable Succession succession, long now) {
        if (self.term() != null && self.ineligibility() != null) {
            return new EndTerm(self.ineligibility());
        }
        if (succession == null) {
            return new AwaitReplica();
        }
        return self.term() == null ? nextAsWaiter(self, succession) : nextAsLeader(self, self.term(), succession, now);
    }

    /**
     * Works like {@link #next} for a candidate whose leader entry was deleted by someone else. It joins again only when another
     * candidate leads or none waits, because a high priority would otherwise undo an operator's step-down.
     */
    static Step nextAfterDeposition(Self self, @Nullable Succession succession, long now) {
        Step step = next(self, succession, now);
        boolean othersGoFirst = succession != null
                && succession.leader() == null
                && succession.next() != null
                && succession.waiting(self.id()) == null;
        return step instanceof Join && othersGoFirst ? new Idle(null) : step;
    }

    private static Step nextAsWaiter(Self self, Succession succession) {
        Entry leader = succession.leader();
        if (leader != null && succession.isLedBy(self.id())) {
            return new Vacate(leader.version(), self.ineligibility() == null);
        }
        Entry own = succession.waiting(self.id());
        if (self.ineligibility() != null) {
            return own == null ? new Idle(null) : new Leave(own.version());
        }
        if (own == null || !own.version().equals(self.queueVersion())) {
            return new Join();
        }
        boolean isNext = leader == null && own.equals(succession.next());
        return isNext ? new Campaign(own.version()) : new Idle(null);
    }

    private static Step nextAsLeader(Self self, Version term, Succession succession, long now) {
        Entry leader = succession.leader();
        if (leader == null || !leader.version().equals(term)) {
            return new EndTerm(RevocationReason.GONE);
        }
        Entry successor = succession.next();
        if (successor == null
                || successor.member().priority() <= self.priority()
                || !successor.member().wantsFailBack()) {
            return new Idle(null);
        }
        long remainingNanos = successor.seenAt() + successor.member().failBackNanos() - now;
        return remainingNanos > 0 ? new Idle(remainingNanos) : new EndTerm(RevocationReason.FAIL_BACK);
    }
}
