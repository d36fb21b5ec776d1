package io.distsync.shard;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Computes how many shards each member should have. A pure function. */
final class Quotas {

    /*
     * A member whose proportional share reaches its limit receives the limit, and the others divide the rest. Each share
     * is then rounded down or up. Members that already have the extra shard are rounded up first, so rounding never
     * moves a shard. The largest remainders follow, as in Hamilton's method of apportionment.
     */

    private Quotas() {}

    /** Returns the quotas by member id. All members must have a positive weight. */
    static Map<String, Integer> of(Map<String, ShardMember> members, Assignment current) {
        Map<String, Integer> quotas = new TreeMap<>();
        List<Share> shares = new ArrayList<>();
        int shards = current.count();
        int weight = members.values().stream().mapToInt(ShardMember::weight).sum();
        for (Map.Entry<String, ShardMember> entry : tightestLimitFirst(members)) {
            ShardMember member = entry.getValue();
            int scaled = shards * member.weight();
            if (scaled / weight >= member.maxShards()) {
                quotas.put(entry.getKey(), member.maxShards());
                shards -= member.maxShards();
                weight -= member.weight();
            } else {
                shares.add(new Share(entry.getKey(), scaled / weight, scaled % weight));
            }
        }
        shares.forEach(share -> quotas.put(share.id(), share.floor()));
        shares.stream()
                .filter(share -> share.remainder() > 0)
                .sorted(roundingOrder(current))
                .limit(shards - shares.stream().mapToLong(Share::floor).sum())
                .forEach(share -> quotas.put(share.id(), share.floor() + 1));
        return quotas;
    }

    private static List<Map.Entry<String, ShardMember>> tightestLimitFirst(Map<String, ShardMember> members) {
        Comparator<ShardMember> order =
                Comparator.comparingDouble(member -> (double) member.maxShards() / member.weight());
        return members.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(order))
                .toList();
    }

    private static Comparator<Share> roundingOrder(Assignment current) {
        return Comparator.comparing(
                        (Share share) -> current.shardsOf(share.id()).size() > share.floor())
                .thenComparingInt(Share::remainder)
                .reversed()
                .thenComparing(Share::id);
    }

    private record Share(String id, int floor, int remainder) {}
}
