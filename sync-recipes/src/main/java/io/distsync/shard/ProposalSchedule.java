package io.distsync.shard;

import io.distsync.shard.AssignmentRule.Proposal;
import io.distsync.shard.AssignmentRule.Timing;
import io.distsync.version.Version;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a member writes a proposal. The member with the lowest id goes first, and the others follow at intervals
 * in case it has crashed. A delay counts from the time when the need arose, so a member that joins and leaves repeatedly
 * cannot postpone a proposal. Not thread-safe.
 */
final class ProposalSchedule {

    static final Duration STAGGER = Duration.ofMillis(250);

    private static final int MAX_RANK = 8;

    private final ShardOptions options;
    private @Nullable Need need;
    private long neededSinceNanos;

    ProposalSchedule(ShardOptions options) {
        this.options = options;
    }

    /** Returns the time until the member writes the state's proposal, or {@code null} if there is no proposal. */
    @Nullable
    Duration remaining(GroupState state, String memberId, long nowNanos) {
        Proposal proposal = state.proposal();
        if (proposal == null) {
            need = null;
            return null;
        }
        Need current = new Need(state.assignmentVersion(), proposal.timing());
        if (!current.equals(need)) {
            need = current;
            neededSinceNanos = nowNanos;
        }
        Duration remaining = delay(proposal.timing())
                .plus(STAGGER.multipliedBy(rank(state, memberId)))
                .minusNanos(nowNanos - neededSinceNanos);
        return remaining.isNegative() ? Duration.ZERO : remaining;
    }

    private Duration delay(Timing timing) {
        return switch (timing) {
            case IMMEDIATE -> Duration.ZERO;
            case AFTER_RESTART_DELAY -> options.restartDelay();
            case AFTER_SETTLE_TIME -> options.settleTime();
        };
    }

    private static long rank(GroupState state, String memberId) {
        return state.members().entrySet().stream()
                .filter(other ->
                        other.getValue().requestsShards() && other.getKey().compareTo(memberId) < 0)
                .limit(MAX_RANK)
                .count();
    }

    private record Need(Version assignment, Timing timing) {}
}
