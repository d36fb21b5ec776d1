package io.distsync.internal.read;

import io.distsync.internal.backend.feed.Commits;
import io.distsync.version.Version;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The results of this node's writes that a view has not reached yet. They lie over its contents and never enter them, because the
 * store can lose them. Not thread-safe.
 */
final class OwnWrites<T> {

    /*
     * Lost writes. A feed that is current again after an interruption has delivered every earlier write that still exists. The remaining
     * own writes from before its return are lost. LostResults finds those that arrive later.
     *
     * Resets. The snapshot of a reset is requested after the feed has ceased to be current. A write from before that moment is in the
     * snapshot, or it is lost. A later one can be newer than the snapshot.
     *
     * Undecodable values. An ended own write stays, without a position, while it is the last good value of its entry.
     */

    /** The key had this value, or none, at a position. The number gives the order of arrival. */
    record OwnWrite<T>(Cell<T> cell, Version position, long number) implements Tree.Keyed {

        @Override
        public String key() {
            return cell.key();
        }
    }

    private final NavigableSet<OwnWrite<T>> byPosition = new TreeSet<>(
            Comparator.<OwnWrite<T>, Version>comparing(OwnWrite::position).thenComparingLong(OwnWrite::number));

    private Tree<OwnWrite<T>> byKey = Tree.empty();
    private long count;
    private long lastBeforeReturn;
    private long lastBeforeReset;
    private long lastBeforeCheck;

    Tree<OwnWrite<T>> byKey() {
        return byKey;
    }

    void add(Cell<T> cell, Version position) {
        OwnWrite<T> known = byKey.get(cell.key());
        if (known == null || position.isNewerThan(known.position())) {
            if (known != null) {
                byPosition.remove(known);
            }
            OwnWrite<T> ownWrite = new OwnWrite<>(cell, position, ++count);
            byPosition.add(ownWrite);
            byKey = byKey.with(ownWrite);
        }
    }

    /** Returns the position of the newest own write that matches and that no interruption has put in doubt. */
    Version newest(Predicate<Cell<T>> matches) {
        for (OwnWrite<T> ownWrite : byPosition.descendingSet()) {
            if (ownWrite.number() > lastBeforeReturn && matches.test(ownWrite.cell())) {
                return ownWrite.position();
            }
        }
        return Version.ABSENT;
    }

    /** Makes the own writes so far end when the feed is current again. */
    void expectInFeed() {
        lastBeforeReturn = count;
    }

    /** Makes the own writes so far end with the next reload. */
    void expectInReload() {
        lastBeforeReset = count;
    }

    void onCurrent(Contents<T> contents) {
        endUpTo(lastBeforeReturn, contents);
    }

    void onReload(Contents<T> contents) {
        endUpTo(lastBeforeReset, contents);
    }

    /** Ends the own writes that the contents at this position include. */
    void onPosition(Version position, Contents<T> contents) {
        OwnWrite<T> ownWrite = byPosition.isEmpty() ? null : byPosition.first();
        for (;
                ownWrite != null && Commits.hasReached(position, ownWrite.position());
                ownWrite = byPosition.higher(ownWrite)) {
            end(ownWrite, contents);
        }
    }

    /** Returns whether an own write still waits for the feed. */
    boolean hasPending() {
        return !byPosition.isEmpty() && !byPosition.last().position().isAbsent();
    }

    /** Returns the own writes that were already waiting for the feed at the previous call. */
    List<OwnWrite<T>> overdue() {
        long last = lastBeforeCheck;
        lastBeforeCheck = count;
        return byPosition.stream()
                .filter(ownWrite ->
                        ownWrite.number() <= last && !ownWrite.position().isAbsent())
                .toList();
    }

    void endIfPending(OwnWrite<T> ownWrite, Contents<T> contents) {
        if (byPosition.contains(ownWrite)) {
            end(ownWrite, contents);
        }
    }

    private void endUpTo(long number, Contents<T> contents) {
        byKey.list("").stream()
                .filter(ownWrite -> ownWrite.number() <= number)
                .forEach(ownWrite -> end(ownWrite, contents));
    }

    private void end(OwnWrite<T> ownWrite, Contents<T> contents) {
        byPosition.remove(ownWrite);
        byKey = byKey.without(ownWrite.key());
        if (contents.undecodable().get(ownWrite.key()) != null) {
            Cell<T> ofFeed = contents.get(ownWrite.key());
            if (ofFeed == null || ownWrite.cell().version().isNewerThan(ofFeed.version())) {
                OwnWrite<T> lastGood = new OwnWrite<>(ownWrite.cell(), Version.ABSENT, ownWrite.number());
                byPosition.add(lastGood);
                byKey = byKey.with(lastGood);
            }
        }
    }
}
