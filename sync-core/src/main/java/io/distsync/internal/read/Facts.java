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
final class Facts<T> {

    /*
     * Lost writes. A feed that is current again after an interruption has delivered every earlier write that still exists. The remaining
     * facts from before its return are lost. LostResults finds those that arrive later.
     *
     * Resets. The snapshot of a reset is requested after the feed has ceased to be current. A write from before that moment is in the
     * snapshot, or it is lost. A later one can be newer than the snapshot.
     *
     * Undecodable values. An ended fact stays, without a position, while it is the last good value of its entry.
     */

    /** The key had this value, or none, at a position. The number gives the order of arrival. */
    record Fact<T>(Cell<T> cell, Version position, long number) implements Tree.Keyed {

        @Override
        public String key() {
            return cell.key();
        }
    }

    private final NavigableSet<Fact<T>> byPosition =
            new TreeSet<>(Comparator.<Fact<T>, Version>comparing(Fact::position).thenComparingLong(Fact::number));

    private Tree<Fact<T>> byKey = Tree.empty();
    private long count;
    private long lastBeforeReturn;
    private long lastBeforeReset;
    private long lastBeforeCheck;

    Tree<Fact<T>> byKey() {
        return byKey;
    }

    void add(Cell<T> cell, Version position) {
        Fact<T> known = byKey.get(cell.key());
        if (known == null || position.isNewerThan(known.position())) {
            if (known != null) {
                byPosition.remove(known);
            }
            Fact<T> fact = new Fact<>(cell, position, ++count);
            byPosition.add(fact);
            byKey = byKey.with(fact);
        }
    }

    /** Returns the position of the newest fact that matches and that no interruption has put in doubt. */
    Version newest(Predicate<Cell<T>> matches) {
        for (Fact<T> fact : byPosition.descendingSet()) {
            if (fact.number() > lastBeforeReturn && matches.test(fact.cell())) {
                return fact.position();
            }
        }
        return Version.ABSENT;
    }

    /** Makes the facts so far end when the feed is current again. */
    void expectInFeed() {
        lastBeforeReturn = count;
    }

    /** Makes the facts so far end with the next reload. */
    void expectInReload() {
        lastBeforeReset = count;
    }

    void onCurrent(Contents<T> contents) {
        endUpTo(lastBeforeReturn, contents);
    }

    void onReload(Contents<T> contents) {
        endUpTo(lastBeforeReset, contents);
    }

    /** Ends the facts that the contents at this position include. */
    void onPosition(Version position, Contents<T> contents) {
        Fact<T> fact = byPosition.isEmpty() ? null : byPosition.first();
        for (; fact != null && Commits.hasReached(position, fact.position()); fact = byPosition.higher(fact)) {
            end(fact, contents);
        }
    }

    /** Returns whether a fact still waits for the feed. */
    boolean hasPending() {
        return !byPosition.isEmpty() && !byPosition.last().position().isAbsent();
    }

    /** Returns the facts that were already waiting for the feed at the previous call. */
    List<Fact<T>> overdue() {
        long last = lastBeforeCheck;
        lastBeforeCheck = count;
        return byPosition.stream()
                .filter(fact -> fact.number() <= last && !fact.position().isAbsent())
                .toList();
    }

    void endIfPending(Fact<T> fact, Contents<T> contents) {
        if (byPosition.contains(fact)) {
            end(fact, contents);
        }
    }

    private void endUpTo(long number, Contents<T> contents) {
        byKey.list("").stream().filter(fact -> fact.number() <= number).forEach(fact -> end(fact, contents));
    }

    private void end(Fact<T> fact, Contents<T> contents) {
        byPosition.remove(fact);
        byKey = byKey.without(fact.key());
        if (contents.undecodable().get(fact.key()) != null) {
            Cell<T> ofFeed = contents.get(fact.key());
            if (ofFeed == null || fact.cell().version().isNewerThan(ofFeed.version())) {
                Fact<T> lastGood = new Fact<>(fact.cell(), Version.ABSENT, fact.number());
                byPosition.add(lastGood);
                byKey = byKey.with(lastGood);
            }
        }
    }
}
