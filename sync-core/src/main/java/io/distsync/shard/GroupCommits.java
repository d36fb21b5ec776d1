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
    static Consumer<CommitBuilder<Stored>> acquire(String memberId, List<ShardEntry> entries, Version assignment) {
        return commit -> {
            commit.expectExists(Stored.memberKey(memberId)).expect(Stored.ASSIGNMENT_KEY, assignment);
            entries.stream()
                    .map(ShardEntry::ownerId)
                    .filter(Objects::nonNull)
                    .distinct()
                    .forEach(previous -> commit.expectAbsent(Stored.memberKey(previous)));
            for (ShardEntry entry : entries) {
                String key = Stored.shardKey(entry.shard());
                commit.expect(key, entry.version()).put(key, Stored.ofOwner(memberId));
            }
        };
    }

    static Consumer<CommitBuilder<Stored>> release(List<ShardEntry> entries) {
        return commit -> {
            for (ShardEntry entry : entries) {
                String key = Stored.shardKey(entry.shard());
                commit.expect(key, entry.version()).delete(key);
            }
        };
    }

    static Consumer<CommitBuilder<Stored>> assign(Assignment next, GroupState state) {
        Version expected = state.assignmentVersion();
        Stored value =
                Stored.ofAssignment(next, next.count() == state.assignment().count() ? state.generation() : null);
        return commit -> commit.expect(Stored.ASSIGNMENT_KEY, expected).put(Stored.ASSIGNMENT_KEY, value);
    }

    /** Rewrites a member's entry. An expired member must not return, because its ownerships would count again. */
    static Consumer<CommitBuilder<Stored>> update(String memberId, Member member) {
        String key = Stored.memberKey(memberId);
        return commit -> commit.expectExists(key).put(key, Stored.ofMember(member), LeaseOptions.keep());
    }

    /** Removes a member, which ends its ownership of all shards. */
    static Consumer<CommitBuilder<Stored>> remove(String memberId) {
        return commit -> commit.delete(Stored.memberKey(memberId));
    }
}
