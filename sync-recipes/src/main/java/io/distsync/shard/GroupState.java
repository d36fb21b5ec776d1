package io.distsync.shard;

import io.distsync.MapEntry;
import io.distsync.lease.FencingToken;
import io.distsync.shard.AssignmentRule.Proposal;
import io.distsync.version.Version;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The entries of a group at one position of its log. Entries with unknown keys are ignored. */
final class GroupState {

    /*
     * Threads. The group's mailbox applies changes and runs the rules. Other threads may read the assignment, the
     * members and the owners, and may then see a part of a commit.
     */

    private static final Pattern SHARD_KEY = Pattern.compile(StoredGroupEntry.SHARD_PREFIX + "(0|[1-9][0-9]{0,8})");

    private final Map<String, ShardMember> members = new ConcurrentHashMap<>();
    private final Map<Integer, ShardEntry> entries = new ConcurrentHashMap<>();
    private final Map<String, Set<Integer>> shardsByOwner = new HashMap<>();

    private volatile Assignment assignment = Assignment.NONE;
    private Version assignmentVersion = Version.ABSENT;
    private @Nullable FencingToken inheritedGeneration;
    private Version head = Version.ABSENT;
    private @Nullable Proposal proposal;
    private boolean proposalIsCurrent;

    /** The entry of a shard. An absent entry has no owner id and the version {@link Version#ABSENT}. */
    record ShardEntry(int shard, @Nullable String ownerId, Version version) {}

    static GroupState of(List<MapEntry<StoredGroupEntry>> snapshot, Version head) {
        GroupState state = new GroupState();
        snapshot.forEach(entry ->
                state.apply(entry.key(), entry.value(), entry.versioned().version()));
        state.head = head;
        return state;
    }

    /** Applies a write, or a removal if the value is {@code null}. */
    void apply(String key, @Nullable StoredGroupEntry value, Version version) {
        head = version;
        if (key.equals(StoredGroupEntry.ASSIGNMENT_KEY)) {
            applyAssignment(value, version);
        } else if (key.startsWith(StoredGroupEntry.MEMBER_PREFIX)) {
            members.compute(
                    key.substring(StoredGroupEntry.MEMBER_PREFIX.length()),
                    (id, old) -> value == null ? null : value.member());
            proposalIsCurrent = false;
        } else if (SHARD_KEY.matcher(key).matches()) {
            applyShardEntry(Integer.parseInt(key.substring(StoredGroupEntry.SHARD_PREFIX.length())), value, version);
        }
    }

    private void applyAssignment(@Nullable StoredGroupEntry value, Version version) {
        assignment = value == null || value.assignment() == null ? Assignment.NONE : value.assignment();
        assignmentVersion = value == null ? Version.ABSENT : version;
        inheritedGeneration = value == null ? null : value.generation();
        proposalIsCurrent = false;
    }

    private void applyShardEntry(int shard, @Nullable StoredGroupEntry value, Version version) {
        ShardEntry previous = value == null
                ? entries.remove(shard)
                : entries.put(shard, new ShardEntry(shard, value.claimant(), version));
        if (previous != null && previous.ownerId() != null) {
            shardsByOwner.computeIfPresent(previous.ownerId(), (id, shards) -> {
                shards.remove(shard);
                return shards.isEmpty() ? null : shards;
            });
        }
        if (value != null && value.claimant() != null) {
            shardsByOwner
                    .computeIfAbsent(value.claimant(), id -> new TreeSet<>())
                    .add(shard);
        }
    }

    Version head() {
        return head;
    }

    Map<String, ShardMember> members() {
        return Collections.unmodifiableMap(members);
    }

    Assignment assignment() {
        return assignment;
    }

    Version assignmentVersion() {
        return assignmentVersion;
    }

    /** Returns a token that increases whenever the number of shards changes. */
    FencingToken generation() {
        return inheritedGeneration == null ? FencingToken.of(assignmentVersion) : inheritedGeneration;
    }

    /** Returns the result of {@link AssignmentRule}, which is cached until the members or the assignment change. */
    @Nullable
    Proposal proposal() {
        if (!proposalIsCurrent) {
            proposal = AssignmentRule.next(assignment, members);
            proposalIsCurrent = true;
        }
        return proposal;
    }

    ShardEntry entry(int shard) {
        ShardEntry entry = entries.get(shard);
        return entry == null ? new ShardEntry(shard, null, Version.ABSENT) : entry;
    }

    Set<Integer> shardsOf(String memberId) {
        return shardsByOwner.getOrDefault(memberId, Set.of());
    }

    Optional<ShardOwner> owner(String key) {
        int count = assignment.count();
        return count == 0 ? Optional.empty() : owner(SyncShards.shardOf(key, count), count);
    }

    List<ShardOwner> owners(int count) {
        return IntStream.range(0, count)
                .mapToObj(shard -> owner(shard, count))
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<ShardOwner> owner(int shard, int count) {
        ShardEntry entry = entry(shard);
        ShardMember member = entry.ownerId() == null ? null : members.get(entry.ownerId());
        return member == null || member.count() != count
                ? Optional.empty()
                : Optional.of(new ShardOwner(shard, member.name(), FencingToken.of(entry.version())));
    }
}
