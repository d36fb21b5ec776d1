package io.distsync.backend.support;

import io.distsync.backend.LeaseRule;
import java.util.Comparator;
import java.util.SortedSet;
import java.util.TreeSet;

/** The leased entries of a topic, ordered by deadline. Only this class changes the lease of an entry. Not thread-safe. */
final class LeaseIndex {

    private static final Comparator<StoredEntry> BY_DEADLINE = Comparator.comparingLong(
                    (StoredEntry entry) -> entry.deadlineMillis)
            .thenComparing(entry -> entry.key);

    private final SortedSet<StoredEntry> entries = new TreeSet<>(BY_DEADLINE);

    private long longestMillis;

    /** Starts or renews the lease of an entry. */
    void set(StoredEntry entry, LeaseRule.Set lease, long nowMillis) {
        remove(entry); // the deadline is the sort key and must not change inside the set
        entry.lease = lease;
        entry.deadlineMillis = nowMillis + lease.ttlMillis();
        longestMillis = Math.max(entries.isEmpty() ? 0 : longestMillis, lease.ttlMillis());
        entries.add(entry);
    }

    /** Returns an upper bound for the time to live of the leases, or 0 if the index is empty. */
    long longestMillis() {
        return entries.isEmpty() ? 0 : longestMillis;
    }

    /** Removes the lease of an entry, if it has one. */
    void remove(StoredEntry entry) {
        if (entry.lease != null) {
            entries.remove(entry);
            entry.lease = null;
            entry.deadlineMillis = Long.MAX_VALUE;
        }
    }

    /** Returns the earliest deadline, or {@link Long#MAX_VALUE} if the index is empty. */
    long nextDeadlineMillis() {
        return entries.isEmpty() ? Long.MAX_VALUE : first().deadlineMillis;
    }

    /** Returns whether a lease has reached its deadline. */
    boolean hasDue(long nowMillis) {
        return !entries.isEmpty() && first().deadlineMillis <= nowMillis;
    }

    /** Returns the entry with the earliest deadline. The index must not be empty. */
    StoredEntry first() {
        return entries.first();
    }
}
