package io.distsync.shard;

import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.internal.recipe.inventory.NamedTopics;
import io.distsync.internal.recipe.inventory.Parts;
import io.distsync.internal.recipe.inventory.TopicContents;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** The shard groups, with the owners that their members see. */
final class ShardInventory implements ResourceKind {

    private static final int NO_OWNER = -1;

    private static final Comparator<Map.Entry<String, ShardMember>> BY_NAME = Comparator.comparing(
                    (Map.Entry<String, ShardMember> member) -> member.getValue().name())
            .thenComparing(Map.Entry::getKey);

    private final NamedTopics<StoredGroupEntry> topics;

    ShardInventory(NamedTopics<StoredGroupEntry> topics) {
        this.topics = topics;
    }

    @Override
    public String name() {
        return "shards";
    }

    @Override
    public ResourcePage list(ResourceQuery query) {
        return topics.list(query, topic -> describe(topic, true));
    }

    /** Returns all members whatever the query selects, because the owners refer to them by index. */
    @Override
    public Optional<Resource> find(String id, ResourceQuery query) {
        return describe(topics.read(id), false);
    }

    private Optional<Resource> describe(TopicContents<StoredGroupEntry> topic, boolean summary) {
        if (topic.items().isEmpty()) {
            return Optional.empty();
        }
        GroupState group = new GroupState();
        topic.items().forEach(item -> group.apply(item.key(), item.value(), item.version()));
        List<Map.Entry<String, ShardMember>> members =
                group.members().entrySet().stream().sorted(BY_NAME).toList();
        List<Integer> owners =
                owners(group, members.stream().map(Map.Entry::getKey).toList());
        List<Map<String, Object>> described = IntStream.range(0, members.size())
                .mapToObj(i -> describe(members.get(i).getValue(), Collections.frequency(owners, i)))
                .toList();
        int unowned = Collections.frequency(owners, NO_OWNER);
        Resource.Builder resource = topic.resource()
                .detail("shardCount", owners.size())
                .detail("unowned", unowned)
                .detail("memberCount", members.size())
                .detail("members", summary ? Parts.summary().select(described, member -> "") : described)
                .detail("owners", summary ? null : owners);
        if (!members.isEmpty()) {
            addProblems(resource, group, unowned);
        } else if (unowned > 0 && topics.endsWithExpiry(topic)) {
            resource.problem(noOwner(unowned, owners.size()) + ", because the lease of the last member has expired.");
        }
        return Optional.of(resource.build());
    }

    /** Returns for each shard the index of its owner among the member ids. */
    private static List<Integer> owners(GroupState group, List<String> memberIds) {
        int count = group.assignment().count();
        Integer[] owners = Collections.nCopies(count, NO_OWNER).toArray(Integer[]::new);
        for (ShardOwner owner : group.owners(count)) {
            owners[owner.shard()] = memberIds.indexOf(group.entry(owner.shard()).ownerId());
        }
        return List.of(owners);
    }

    private static Map<String, Object> describe(ShardMember member, int owned) {
        return Parts.describe(
                "id", member.name(),
                "shards", owned,
                "shardCount", member.count(),
                "weight", member.weight(),
                "maxShards", member.maxShards());
    }

    private static String noOwner(int unowned, int count) {
        return unowned + " of " + count + " shards " + (unowned == 1 ? "has" : "have") + " no owner";
    }

    private static void addProblems(Resource.Builder resource, GroupState group, int unowned) {
        int count = group.assignment().count();
        if (unowned > 0) {
            resource.problem(noOwner(unowned, count) + ".");
        }
        List<Integer> otherCounts = group.members().values().stream()
                .filter(member -> member.requestsShards() && member.count() != count)
                .map(ShardMember::count)
                .distinct()
                .sorted()
                .toList();
        if (count > 0 && !otherCounts.isEmpty()) {
            resource.problem("The group has " + count + " shards, but some members use another number and own nothing: "
                    + otherCounts + ".");
        }
    }
}
