package io.distsync.shard;

import io.distsync.CommitBuilder;
import io.distsync.LeaseOptions;
import io.distsync.shard.GroupState.ShardEntry;
import io.distsync.version.Version;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** The commits of a member. Their checks make them safe even if the state is outdated or a commit arrives late. */
final class GroupCommits {

    private GroupCommits() {}

    /** Acquires shards, with one mutation for each. The new version of an entry is the shard's fencing token. */
    static Consumer<CommitBuilder<StoredGroupEntry>> acquire(
            String memberId, List<ShardEntry> entries, Version assignment) {
        return commit -> {
            commit.expectExists(StoredGroupEntry.memberKey(memberId))
                    .expect(StoredGroupEntry.ASSIGNMENT_KEY, assignment);
            entries.stream()
                    .map(ShardEntry::ownerId)
                    .filter(Objects::nonNull)
                    .distinct()
                    .forEach(previous -> commit.expectAbsent(StoredGroupEntry.memberKey(previous)));
            for (ShardEntry entry : entries) {
                String key = StoredGroupEntry.shardKey(entry.shard());
                commit.expect(key, entry.version()).put(key, StoredGroupEntry.ofOwner(memberId));
            }
        };
    }

    static Consumer<CommitBuilder<StoredGroupEntry>> release(List<ShardEntry> entries) {
        return commit -> {
            for (ShardEntry entry : entries) {
                String key = StoredGroupEntry.shardKey(entry.shard());
                commit.expect(key, entry.version()).delete(key);
            }
        };
    }

    static Consumer<CommitBuilder<StoredGroupEntry>> assign(Assignment next, GroupState state) {
        Version expected = state.assignmentVersion();
        StoredGroupEntry value = StoredGroupEntry.ofAssignment(
                next, next.count() == state.assignment().count() ? state.generation() : null);
        return commit ->
                commit.expect(StoredGroupEntry.ASSIGNMENT_KEY, expected).put(StoredGroupEntry.ASSIGNMENT_KEY, value);
    }

    /** Rewrites a member's entry. An expired member must not return, because its ownerships would count again. */
    static Consumer<CommitBuilder<StoredGroupEntry>> update(String memberId, ShardMember member) {
        String key = StoredGroupEntry.memberKey(memberId);
        return commit -> commit.expectExists(key).put(key, StoredGroupEntry.ofMember(member), LeaseOptions.keep());
    }

    /** Removes a member, which ends its ownership of all shards. */
    static Consumer<CommitBuilder<StoredGroupEntry>> remove(String memberId) {
        return commit -> commit.delete(StoredGroupEntry.memberKey(memberId));
    }
}
