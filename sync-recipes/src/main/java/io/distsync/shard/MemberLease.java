package io.distsync.shard;

import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.recipe.lease.LeasedEntry;
import io.distsync.lease.LossReason;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The leased entry of a member. The member takes a new id whenever its lease ends, so the ownerships under an earlier
 * id never become valid again.
 */
final class MemberLease {

    /* Threads. The group's mailbox calls all methods and the loss callback. Any thread may call isValid(). */

    private final LeasedEntry.Context<StoredGroupEntry> entries;
    private final GroupWriter writer;
    private final Duration ttl;
    private final Consumer<LossReason> onLost;

    private volatile @Nullable LeasedEntry<StoredGroupEntry> entry;
    private String id = "";

    /** An id whose lease has ended locally, but whose entry may still exist. */
    private @Nullable String formerId;

    MemberLease(
            LeasedEntry.Context<StoredGroupEntry> entries,
            GroupWriter writer,
            Duration ttl,
            Consumer<LossReason> onLost) {
        this.entries = entries;
        this.writer = writer;
        this.ttl = ttl;
        this.onLost = onLost;
    }

    String id() {
        return id;
    }

    LeasedEntry<StoredGroupEntry> lease() {
        return Objects.requireNonNull(entry);
    }

    boolean isValid() {
        LeasedEntry<StoredGroupEntry> current = entry;
        return current != null && current.isValid();
    }

    /** Returns whether the store has confirmed the entry of the current id. */
    boolean isJoined() {
        return entry != null && !lease().version().isAbsent();
    }

    /** Writes the entry. A retry uses the same id, because the failed commit may have been applied. */
    void join(ShardMember member) {
        if (entry == null) {
            String newId = Randomness.uuid().toString();
            id = newId;
            entry = entries.entry(StoredGroupEntry.memberKey(newId), ttl, reason -> onLeaseLost(newId, reason));
        }
        writer.commit(commit -> {}, List.of(lease().put(StoredGroupEntry.ofMember(member))), committed -> {});
    }

    private void onLeaseLost(String lostId, LossReason reason) {
        if (entry != null && id.equals(lostId)) {
            end();
            onLost.accept(reason);
        }
    }

    /** Ends the lease locally, which invalidates all its shards. */
    void end() {
        if (entry != null) {
            lease().release();
            entry = null;
            formerId = id;
        }
    }

    boolean hasFormerEntry() {
        return formerId != null;
    }

    /** Deletes the entry of the ended lease, so that the other members need not wait for its expiry. */
    void removeFormerEntry() {
        writer.commit(GroupCommits.remove(Objects.requireNonNull(formerId)), List.of(), committed -> formerId = null);
    }
}
