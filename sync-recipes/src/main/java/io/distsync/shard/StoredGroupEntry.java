package io.distsync.shard;

import io.distsync.lease.FencingToken;
import org.jspecify.annotations.Nullable;

/**
 * The value of an entry in the topic of a group. The key determines which components are present.
 *
 * @param member the value of {@code member/ID}, the only kind of entry that has a lease
 * @param claimant the value of {@code shard/N}: the id of the shard's owner. The ownership counts only while that
 *     member exists. The name of this component is part of the stored format
 * @param assignment the value of {@code assignment}
 * @param generation the version of the assignment that introduced the current number of shards, or {@code null} in
 *     that assignment itself
 */
record StoredGroupEntry(
        @Nullable ShardMember member,
        @Nullable String claimant,
        @Nullable Assignment assignment,
        @Nullable FencingToken generation) {

    static final String ASSIGNMENT_KEY = "assignment";
    static final String MEMBER_PREFIX = "member/";
    static final String SHARD_PREFIX = "shard/";

    static StoredGroupEntry ofMember(ShardMember member) {
        return new StoredGroupEntry(member, null, null, null);
    }

    static StoredGroupEntry ofOwner(String memberId) {
        return new StoredGroupEntry(null, memberId, null, null);
    }

    static StoredGroupEntry ofAssignment(Assignment assignment, @Nullable FencingToken generation) {
        return new StoredGroupEntry(null, null, assignment, generation);
    }

    static String memberKey(String memberId) {
        return MEMBER_PREFIX + memberId;
    }

    static String shardKey(int shard) {
        return SHARD_PREFIX + shard;
    }
}
