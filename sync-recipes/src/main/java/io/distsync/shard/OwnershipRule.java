package io.distsync.shard;

import io.distsync.lease.FencingToken;
import io.distsync.shard.GroupState.ShardEntry;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which shards a member stops, releases and acquires. A pure function of a state that includes the member's
 * last confirmed commit. It depends on no event, so a lost reply needs no special case.
 */
final class OwnershipRule {

    /** A commit needs two checks for each acquired shard, one for the member and one for the assignment. */
    static final int MAX_BATCH = (Limits.MAX_MUTATIONS - 2) / 2;

    /** The confirmed ownership of a shard: the version of its entry, and the generation in which it was written. */
    record Ownership(Version version, FencingToken generation) {}

    /**
     * The local state of a member.
     *
     * @param held the shards whose work has not finished
     * @param backingOff the shards that failed recently
     */
    record Self(String id, ShardMember member, Map<Integer, Ownership> held, Set<Integer> backingOff) {}

    /** The next actions. Releases and acquisitions each fit into one commit. */
    record Plan(Map<Integer, StopReason> stop, List<ShardEntry> release, List<ShardEntry> acquire) {}

    private OwnershipRule() {}

    static Plan next(Self self, GroupState state) {
        boolean eligible = self.member().requestsShards()
                && self.member().count() == state.assignment().count();
        Set<Integer> assigned =
                eligible ? new LinkedHashSet<>(state.assignment().shardsOf(self.id())) : Set.of();
        return new Plan(stops(self, state, assigned), releases(self, state), acquisitions(self, state, assigned));
    }

    private static Map<Integer, StopReason> stops(Self self, GroupState state, Set<Integer> assigned) {
        Map<Integer, StopReason> stops = new HashMap<>();
        self.held().forEach((shard, ownership) -> {
            if (!state.entry(shard).version().equals(ownership.version())) {
                stops.put(shard, StopReason.LOST);
            } else if (!assigned.contains(shard) || !ownership.generation().equals(state.generation())) {
                stops.put(shard, StopReason.REASSIGNED);
            }
        });
        return stops;
    }

    private static List<ShardEntry> releases(Self self, GroupState state) {
        return state.shardsOf(self.id()).stream()
                .filter(shard -> !self.held().containsKey(shard))
                .limit(MAX_BATCH)
                .map(state::entry)
                .toList();
    }

    private static List<ShardEntry> acquisitions(Self self, GroupState state, Set<Integer> assigned) {
        if (mayLackEarlierOwners(state) || hasOwnerWithOtherCount(state)) {
            return List.of();
        }
        return assigned.stream()
                .filter(shard ->
                        !self.held().containsKey(shard) && !self.backingOff().contains(shard))
                .map(state::entry)
                .filter(entry -> entry.ownerId() == null || !state.members().containsKey(entry.ownerId()))
                .limit(Math.min(
                        MAX_BATCH, self.member().maxShards() - self.held().size()))
                .toList();
    }

    /** A snapshot can show an assignment that this service has written before the feed has reached it. */
    private static boolean mayLackEarlierOwners(GroupState state) {
        return state.assignmentVersion().isNewerThan(state.head());
    }

    /**
     * Such an owner may have keys of any shard. No new one can appear, because each acquisition checks the assignment.
     */
    private static boolean hasOwnerWithOtherCount(GroupState state) {
        return state.members().entrySet().stream()
                .anyMatch(member ->
                        member.getValue().count() != state.assignment().count()
                                && !state.shardsOf(member.getKey()).isEmpty());
    }
}
