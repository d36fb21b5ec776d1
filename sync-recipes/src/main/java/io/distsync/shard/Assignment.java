package io.distsync.shard;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The target distribution of the shards. It grants no ownership: a member must still acquire each shard.
 *
 * @param count the number of shards
 * @param shards the shards by member id, without the members that have none
 */
record Assignment(int count, Map<String, List<Integer>> shards) {

    static final Assignment NONE = new Assignment(0, Map.of());

    Assignment {
        Set<Integer> seen = new HashSet<>();
        boolean valid = count >= 0
                && count <= SyncShards.MAX_SHARDS
                && shards.values().stream()
                        .flatMap(List::stream)
                        .allMatch(shard -> shard >= 0 && shard < count && seen.add(shard));
        if (!valid) {
            throw new IllegalArgumentException(
                    "an assignment of " + count + " shards has an invalid or repeated shard");
        }
        shards = shards.entrySet().stream()
                .filter(entry -> !entry.getValue().isEmpty())
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, entry -> List.copyOf(entry.getValue())));
    }

    List<Integer> shardsOf(String memberId) {
        return shards.getOrDefault(memberId, List.of());
    }
}
