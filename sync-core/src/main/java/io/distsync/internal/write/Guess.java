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

    private @Nullable Payload payload;

    /** Is {@code null} while the guess is pending. */
    private @Nullable Version version;

    private final boolean isPresent;

    /** Is {@code null} if the lease is unknown, because a view does not show it. */
    private @Nullable Boolean hasLease;

    /** The newest grant that is known to precede this state, so that its holder may start from it (L22). */
    long grant;

    boolean isFromView;

    /** In a conflated topic, the later change that has taken the place of this pending result. */
    private @Nullable Change replacement;

    private Guess(
            @Nullable Payload payload,
            @Nullable Version version,
            boolean isPresent,
            @Nullable Boolean hasLease,
            long grant) {
        this.payload = payload;
        this.version = version;
        this.isPresent = isPresent;
        this.hasLease = hasLease;
        this.grant = grant;
    }

    /** Returns what the store has shown, which is {@code null} for an absent entry. */
    static Guess of(@Nullable Entry entry, long grant) {
        return entry == null
                ? new Guess(null, Version.ABSENT, false, false, grant)
                : new Guess(entry.payload(), entry.version(), true, entry.leaseId() != null, grant);
    }

    /** Returns an entry whose lease is unknown. It inherits the grant of an older state. */
    static Guess ofView(Version version, Payload payload, @Nullable Guess older) {
        Guess guess = new Guess(payload, version, true, null, older == null || !older.isPresent ? 0 : older.grant);
        guess.isFromView = true;
        return guess;
    }

    /** Returns the pending result of a mutation. */
    static Guess after(Mutation mutation, @Nullable Guess before, long grant) {
        Boolean hasLease = mutation.lease() instanceof LeaseRule.Set;
        if (mutation.lease() instanceof LeaseRule.Keep) {
            hasLease = before == null ? null : before.hasLease;
        }
        return new Guess(mutation.payload(), null, !(mutation instanceof Mutation.Delete), hasLease, grant);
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
    boolean isLeaseChangedBy(LeaseRule lease) {
        return lease instanceof LeaseRule.Set || (lease instanceof LeaseRule.None && !Boolean.FALSE.equals(hasLease));
    }

    boolean isLeaseKnown() {
        return hasLease != null;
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
        hasLease = entry != null && entry.leaseId() != null;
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
