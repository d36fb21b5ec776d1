package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.internal.backend.feed.Commits;
import io.distsync.internal.concurrent.MemoryBudget;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Holds changes that arrived early, ordered by version, within a memory budget. Not thread-safe. */
final class ReorderBuffer {

    /** One topic takes at most this fraction of the budget, because the log has the same changes. */
    private static final int SHARES_OF_BUDGET = 8;

    /** Allocated on demand, because most feeds never buffer a change. */
    private NavigableMap<Version, Buffered> changes = Collections.emptyNavigableMap();

    private final MemoryBudget budget;
    private long usedBytes;

    ReorderBuffer(MemoryBudget budget) {
        this.budget = budget;
    }

    private record Buffered(Change change, long logReadsBefore, long bytes) {}

    /**
     * Adds a change. It replaces a buffered change with the same epoch and revision.
     *
     * @param logReadsBefore the number of log reads that started before the change arrived
     * @return false if the budget was exceeded, in which case the buffer is cleared
     */
    boolean add(Change change, long logReadsBefore) {
        if (changes.isEmpty()) {
            changes = new TreeMap<>();
        }
        long bytes = Commits.bytes(change);
        Buffered replaced = changes.put(change.version(), new Buffered(change, logReadsBefore, bytes));
        if (replaced != null) {
            release(replaced);
        }
        usedBytes += bytes;
        if (budget.charge(bytes) && usedBytes <= budget.limit() / SHARES_OF_BUDGET) {
            return true;
        }
        clear();
        return false;
    }

    boolean isEmpty() {
        return changes.isEmpty();
    }

    void clear() {
        changes = Collections.emptyNavigableMap();
        budget.refund(usedBytes);
        usedBytes = 0;
    }

    /**
     * Drops the changes up to and including the position.
     *
     * @return whether a dropped change arrived after the given log read started and is not a known duplicate
     */
    boolean dropUpTo(Version position, RecentVersions delivered, long logRead) {
        boolean needsVerification = false;
        while (!changes.isEmpty() && !changes.firstKey().isNewerThan(position)) {
            Buffered buffered = changes.pollFirstEntry().getValue();
            release(buffered);
            needsVerification |= buffered.logReadsBefore >= logRead && !delivered.contains(buffered.change.version());
        }
        return needsVerification;
    }

    /** Drops the changes that arrived before the given log read started. */
    void dropReceivedBefore(long logRead) {
        for (Iterator<Buffered> iterator = changes.values().iterator(); iterator.hasNext(); ) {
            Buffered buffered = iterator.next();
            if (buffered.logReadsBefore < logRead) {
                release(buffered);
                iterator.remove();
            }
        }
    }

    /** Removes and returns the commit after the position, or returns {@code null} if that commit is incomplete. */
    @Nullable
    List<Change> takeCommitAfter(Version position) {
        int length = chainedAfter(position);
        if (length == 0) {
            return null;
        }
        List<Change> commit = new ArrayList<>(length);
        Iterator<Buffered> iterator = changes.values().iterator();
        while (commit.size() < length) {
            commit.add(iterator.next().change);
        }
        if (!commit.get(length - 1).endsCommit()) {
            return null;
        }
        for (int i = 0; i < length; i++) {
            release(changes.pollFirstEntry().getValue());
        }
        return commit;
    }

    /**
     * Returns whether a change may be missing between the position and a buffered change. There is no gap if the buffer
     * is empty, or if all its changes belong to the next commit and follow the position without interruption.
     */
    boolean hasGapAfter(Version position) {
        return chainedAfter(position) != changes.size();
    }

    /** Counts the leading changes that continue the position, up to the end of one commit. */
    private int chainedAfter(Version position) {
        int length = 0;
        Version at = position;
        for (Buffered buffered : changes.values()) {
            Change change = buffered.change;
            if (change.index() != length || !HashChain.continues(at, change)) {
                return length;
            }
            length++;
            at = change.version();
            if (change.endsCommit()) {
                return length;
            }
        }
        return length;
    }

    private void release(Buffered buffered) {
        usedBytes -= buffered.bytes;
        budget.refund(buffered.bytes);
    }
}
