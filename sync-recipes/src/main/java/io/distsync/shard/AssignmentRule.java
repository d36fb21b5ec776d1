package io.distsync.shard;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Computes the next target assignment. A pure function. It first places the shards that have no member, and balances
 * the members in a second proposal. Together, the two move the fewest shards that satisfy the {@link Quotas}.
 */
final class AssignmentRule {

    /** The condition under which a proposal is written. */
    enum Timing {
        IMMEDIATE,
        AFTER_RESTART_DELAY,
        AFTER_SETTLE_TIME
    }

    record Proposal(Assignment assignment, Timing timing) {}

    private AssignmentRule() {}

    /** Returns the next assignment, or {@code null} if the current one needs no change. */
    static @Nullable Proposal next(Assignment current, Map<String, ShardMember> members) {
        Map<String, ShardMember> eligible = new HashMap<>(members);
        eligible.values().removeIf(member -> !member.requestsShards());
        if (eligible.isEmpty()) {
            return null;
        }
        int count = prevailingCount(current.count(), eligible.values());
        eligible.values().removeIf(member -> member.count() != count);
        Assignment base = count == current.count() ? current : new Assignment(count, Map.of());
        Map<String, Integer> quotas = Quotas.of(eligible, base);

        Assignment filled = fill(base, quotas);
        if (!filled.equals(current)) {
            boolean lacksReplacement = eligible.size() < base.shards().size();
            return new Proposal(filled, lacksReplacement ? Timing.AFTER_RESTART_DELAY : Timing.IMMEDIATE);
        }
        Assignment balanced = fill(withoutSurplus(current, quotas), quotas);
        return balanced.equals(current) ? null : new Proposal(balanced, Timing.AFTER_SETTLE_TIME);
    }

    /** Returns the number of shards that most members use. The current number wins a tie. */
    private static int prevailingCount(int current, Collection<ShardMember> members) {
        Map<Integer, Long> votes =
                members.stream().collect(Collectors.groupingBy(ShardMember::count, Collectors.counting()));
        return Collections.max(
                votes.keySet(),
                Comparator.comparing((Integer count) -> votes.getOrDefault(count, 0L))
                        .thenComparing(count -> count == current)
                        .thenComparing(Comparator.naturalOrder()));
    }

    /** Removes the most recently assigned shards from each member that exceeds its quota. */
    private static Assignment withoutSurplus(Assignment current, Map<String, Integer> quotas) {
        Map<String, List<Integer>> kept = new HashMap<>();
        quotas.forEach((id, quota) ->
                kept.put(id, current.shardsOf(id).stream().limit(quota).toList()));
        return new Assignment(current.count(), kept);
    }

    /** Gives each shard that has no eligible member to the member that is furthest below its quota. */
    private static Assignment fill(Assignment current, Map<String, Integer> quotas) {
        Map<String, List<Integer>> next = new HashMap<>();
        BitSet assigned = new BitSet();
        Queue<Receiver> receivers = new PriorityQueue<>(
                Comparator.comparingInt(Receiver::deficit).reversed().thenComparing(Receiver::id));
        quotas.forEach((id, quota) -> {
            List<Integer> shards = new ArrayList<>(current.shardsOf(id));
            shards.forEach(assigned::set);
            next.put(id, shards);
            receivers.add(new Receiver(id, quota, shards));
        });
        for (int shard = 0; shard < current.count() && receivers.element().deficit() > 0; shard++) {
            if (!assigned.get(shard)) {
                Receiver receiver = receivers.remove();
                receiver.shards().add(shard);
                receivers.add(receiver);
            }
        }
        return new Assignment(current.count(), next);
    }

    private record Receiver(String id, int quota, List<Integer> shards) {

        int deficit() {
            return quota - shards.size();
        }
    }
}
