package io.distsync.boot.internal.shard;

import io.distsync.backend.FeedState;
import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.shard.ShardStatus;
import io.distsync.shard.ShardStatus.Role;
import io.distsync.shard.SyncShards;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;

/** Reports the shard groups. A group is degraded if a shard has no owner, or this node cannot take its share. */
public record ShardSection(ObjectProvider<SyncShards> shards) implements StatusSection {

    private static final int MAX_DEGRADED_GROUPS = 20;

    public record GroupDescriptor(
            String group, Role role, int count, int members, int owned, int unowned, FeedState feed) {

        static GroupDescriptor of(ShardStatus status) {
            return new GroupDescriptor(
                    status.group(),
                    status.role(),
                    status.count(),
                    status.members(),
                    status.owned(),
                    status.unowned(),
                    status.feed().state());
        }
    }

    @Override
    public String name() {
        return "shards";
    }

    @Override
    public @Nullable Object describe(int limit) {
        List<GroupDescriptor> groups = groups();
        return groups.isEmpty() ? null : groups.stream().limit(limit).toList();
    }

    @Override
    public @Nullable Report health() {
        List<GroupDescriptor> groups = groups();
        if (groups.isEmpty()) {
            return null;
        }
        List<GroupDescriptor> degraded = groups.stream()
                .filter(ShardSection::isDegraded)
                .limit(MAX_DEGRADED_GROUPS)
                .toList();
        return new Report(
                degraded.isEmpty() ? Level.UP : Level.DEGRADED, Map.of("groups", groups.size(), "degraded", degraded));
    }

    private static boolean isDegraded(GroupDescriptor group) {
        return group.unowned() > 0 || group.role() == Role.JOINING || group.role() == Role.COUNT_MISMATCH;
    }

    private List<GroupDescriptor> groups() {
        return shards.stream()
                .flatMap(each -> each.status().stream())
                .map(GroupDescriptor::of)
                .toList();
    }
}
