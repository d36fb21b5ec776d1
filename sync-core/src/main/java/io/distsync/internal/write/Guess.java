package io.distsync.internal.write;

import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.internal.context.Budget;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Version;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The assumed state of an entry. It stems from the store or a view, or is the <i>pending</i> result of an earlier write. It may be
 * wrong, because a commit checks each guess that it relies on. A function runs again only if a guess is another object.
 */
final class Guess {

    /* Threads. The fields change only inside a step. A plan reads them outside, and is discarded if its guess was replaced. */

    private enum LeaseKind {
        /** A view does not show leases. */
        UNKNOWN,
        NONE,
        FIXED,
        RENEWABLE;

        static LeaseKind of(@Nullable String id) {
            return id == null ? NONE : new LeaseRule.Set(id, 1).isFixed() ? FIXED : RENEWABLE;
        }
    }

    private @Nullable Payload payload;

    /** Is {@code null} while the guess is pending. */
    private @Nullable Version version;

    private final boolean isPresent;

    private LeaseKind lease;

    /** The newest grant that is known to precede this state, so that its holder may start from it (L22). */
    long grant;

    boolean isFromView;

    /** In a conflated topic, the later change that has taken the place of this pending result. */
    private @Nullable Change replacement;

    private Guess(
            @Nullable Payload payload, @Nullable Version version, boolean isPresent, LeaseKind lease, long grant) {
        this.payload = payload;
        this.version = version;
        this.isPresent = isPresent;
        this.lease = lease;
        this.grant = grant;
    }

    /** Returns what the store has shown, which is {@code null} for an absent entry. */
    static Guess of(@Nullable Entry entry, long grant) {
        return entry == null
                ? new Guess(null, Version.ABSENT, false, LeaseKind.NONE, grant)
                : new Guess(entry.payload(), entry.version(), true, LeaseKind.of(entry.leaseId()), grant);
    }

    /** Returns an entry whose lease is unknown. It inherits the grant of an older state. */
    static Guess ofView(Version version, Payload payload, @Nullable Guess older) {
        Guess guess = new Guess(
                payload, version, true, LeaseKind.UNKNOWN, older == null || !older.isPresent ? 0 : older.grant);
        guess.isFromView = true;
        return guess;
    }

    /** Returns the pending result of a mutation. */
    static Guess after(Mutation mutation, @Nullable Guess before, long grant) {
        LeaseKind lease = LeaseKind.of(mutation.lease() instanceof LeaseRule.Set set ? set.id() : null);
        if (mutation.lease() instanceof LeaseRule.Keep) {
            lease = before == null ? LeaseKind.UNKNOWN : before.lease;
        }
        return new Guess(mutation.payload(), null, !(mutation instanceof Mutation.Delete), lease, grant);
    }

    /** Returns {@code null} for an absent entry, and for the pending sum of an addition. */
    @Nullable
    Payload payload() {
        return payload;
    }

    boolean isPresent() {
        return isPresent;
    }

    boolean isPending() {
        return version == null;
    }

    /** Returns whether only the store knows the value. */
    boolean isUnknownSum() {
        return isPresent && payload == null;
    }

    /** Returns the version of a guess that is not pending. */
    Version version() {
        return Objects.requireNonNull(version);
    }

    /** Returns whether a write with this rule may change the lease. A new lease always starts a new time to live. */
    boolean isLeaseChangedBy(LeaseRule rule) {
        return rule instanceof LeaseRule.Set || (rule instanceof LeaseRule.None && lease != LeaseKind.NONE);
    }

    boolean isLeaseKnown() {
        return lease != LeaseKind.UNKNOWN;
    }

    boolean hasRenewableLease() {
        return lease == LeaseKind.RENEWABLE;
    }

    /** Returns the heap that the entry takes as bytes and as an object. */
    long bytes() {
        return 2 * Budget.sizeOf(payload);
    }

    /** Records that the store has had this state after the grant. */
    void confirm(long laterGrant) {
        grant = Math.max(grant, laterGrant);
        isFromView = false;
    }

    /** Works like {@link #confirm(long)}, for an entry that the store has returned. */
    void confirm(@Nullable Entry entry, long laterGrant) {
        confirm(laterGrant);
        lease = LeaseKind.of(entry == null ? null : entry.leaseId());
    }

    /** Ends the pending state with the change of its mutation, which is {@code null} if it has deleted nothing. */
    void onApplied(@Nullable Change change, boolean isReplaced) {
        version = change == null || !isPresent ? Version.ABSENT : change.version();
        payload = change != null && isUnknownSum() ? change.payload() : payload;
        replacement = isReplaced ? change : null;
    }

    /** Pairs a confirmed value with its version. In a conflated topic, a later value may have received that version. */
    <T> Versioned<T> versioned(T value, TopicFormat<T> format) {
        Payload stored = replacement == null ? null : replacement.payload();
        return new Versioned<>(stored == null ? value : stored.value(format), version(), isPresent);
    }

    /** Returns the latest version that is not newer than this confirmed value. */
    Version versionOrEarlier() {
        return replacement == null ? version() : replacement.previous();
    }
}
