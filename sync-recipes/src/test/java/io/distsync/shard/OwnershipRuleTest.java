package io.distsync.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.MapEntry;
import io.distsync.Versioned;
import io.distsync.shard.GroupState.ShardEntry;
import io.distsync.shard.OwnershipRule.Self;
import io.distsync.version.Version;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OwnershipRuleTest {

    private final Self self = new Self("new", new ShardMember("new", 1, 1, 1), Map.of(), Set.of());

    /** The snapshot of a replica includes the writes of its service, even if they are ahead of the feed. */
    @Test
    void assignmentAheadOfTheFeedDoesNotHideAnOwnerWithAnotherCount() {
        StoredGroupEntry assignment = StoredGroupEntry.ofAssignment(new Assignment(1, Map.of("new", List.of(0))), null);
        GroupState state = GroupState.of(
                List.of(
                        entry(
                                StoredGroupEntry.memberKey("old"),
                                StoredGroupEntry.ofMember(new ShardMember("old", 2, 1, 2)),
                                1),
                        entry(StoredGroupEntry.memberKey("new"), StoredGroupEntry.ofMember(self.member()), 2),
                        entry(StoredGroupEntry.ASSIGNMENT_KEY, assignment, 4)),
                version(2));
        assertThat(acquisitions(state)).isEmpty();

        state.apply(StoredGroupEntry.shardKey(1), StoredGroupEntry.ofOwner("old"), version(3));
        state.apply(StoredGroupEntry.ASSIGNMENT_KEY, assignment, version(4));
        assertThat(acquisitions(state)).isEmpty();

        state.apply(StoredGroupEntry.shardKey(1), null, version(5));
        assertThat(acquisitions(state)).map(ShardEntry::shard).containsExactly(0);
    }

    private List<ShardEntry> acquisitions(GroupState state) {
        return OwnershipRule.next(self, state).acquire();
    }

    private static MapEntry<StoredGroupEntry> entry(String key, StoredGroupEntry value, long revision) {
        return new MapEntry<>(key, new Versioned<>(value, version(revision), true), null);
    }

    private static Version version(long revision) {
        return new Version(1, revision, revision);
    }
}
