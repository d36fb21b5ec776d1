package io.distsync.internal.recipe.queue;

import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.version.Version;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * Decides the next step of a waiter from its position and the entries before it. All methods are pure functions, and
 * {@link Waiter} performs the steps. Pages list entries in descending key order, so the nearest predecessor comes first.
 *
 * <p>The store appends entries only at the end of a queue. The set of entries before a waiter can therefore only shrink, and
 * a page that shows no conflicting entry stays correct however late it arrives.
 *
 * <p>The lock rule is the lock recipe of ZooKeeper: Hunt, Konar, Junqueira, Reed, "ZooKeeper: Wait-free coordination for
 * Internet-scale systems", 2010, section 2.4.
 */
public final class QueueRule {

    private QueueRule() {}

    /**
     * The state of a waiter at the time of a decision.
     *
     * @param key the key of the waiter's entry
     * @param version the version of that entry
     * @param mayWait whether time is left to wait for other holders
     * @param expectsReply whether a read is in flight and the store still has time to reply
     */
    public record Position(String key, Version version, Contender contender, boolean mayWait, boolean expectsReply) {}

    /** The next action of a waiter. */
    public sealed interface Step {

        /** Become a holder. */
        record Acquire() implements Step {}

        /** Wait until one of the blocking entries is removed or, for a semaphore, the capacity changes. */
        record Wait(List<MapEntry<Contender>> blockers) implements Step {}

        /** Read the entries before the given key and decide again. */
        record Read(String before) implements Step {}

        /** Wait only for the read in flight, which may still show that the waiter can acquire. */
        record AwaitReply() implements Step {}

        /** Leave the queue without acquiring. */
        record Leave() implements Step {}
    }

    /**
     * Decides for a lock from the end of the queue, as the join commit returned it. The reply to a retried commit can show a
     * later state, with so many newer entries that the waiter's own entry is missing.
     */
    public static Step forLockAfterJoin(
            Position self, MapPage<Contender> tail, Predicate<MapEntry<Contender>> handedOff) {
        return hasOwnEntry(self, tail) ? forLock(self, self.key(), tail, handedOff) : new Step.Read(self.key());
    }

    /** Returns whether the page proves that the waiter's entry still existed. */
    static boolean hasOwnEntry(Position self, MapPage<Contender> page) {
        for (MapEntry<Contender> entry : page.entries()) {
            if (entry.key().equals(self.key()) && entry.versioned().version().equals(self.version())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Decides for a lock. Only the nearest conflicting entry matters. Two entries conflict unless both are shared.
     *
     * @param before the key below which the page continues the search
     * @param handedOff tests whether an exclusive holder on this node has released the entry. No conflicting entry precedes
     *     such an entry, so the waiter need not wait for the store to delete it
     */
    public static Step forLock(
            Position self, String before, MapPage<Contender> page, Predicate<MapEntry<Contender>> handedOff) {
        String lowestKey = before;
        for (MapEntry<Contender> entry : page.entries()) {
            if (entry.key().compareTo(before) >= 0) {
                continue;
            }
            if (!self.contender().shared() || !entry.value().shared()) {
                return handedOff.test(entry) ? new Step.Acquire() : blockedBy(self, List.of(entry));
            }
            lowestKey = entry.key();
        }
        // A page can be empty and still have a continuation if many entries have just expired.
        return page.more() ? new Step.Read(lowestKey) : new Step.Acquire();
    }

    /** Decides for a semaphore from a page that contains the capacity and therefore all earlier entries. */
    public static Step forPermits(Position self, MapPage<Contender> page, int capacity) {
        List<MapEntry<Contender>> earlier = page.entries().stream()
                .filter(entry -> entry.key().startsWith(QueueEntry.KEY_PREFIX)
                        && entry.key().compareTo(self.key()) < 0)
                .toList();
        long needed = self.contender().permits();
        for (MapEntry<Contender> entry : earlier) {
            needed += entry.value().permits();
        }
        return needed <= capacity ? new Step.Acquire() : blockedBy(self, earlier);
    }

    /**
     * Decides for a semaphore whose capacity was read separately. The page may lack earlier entries, so it can prove that the
     * waiter is blocked, but not that the waiter may acquire.
     */
    public static Step forPermitsOnPartialPage(Position self, MapPage<Contender> page, int capacity) {
        Step step = forPermits(self, page, capacity);
        return step instanceof Step.Acquire ? new Step.Read(self.key()) : step;
    }

    /** Returns how many entries at the start of a lock's queue may acquire. The queue is in ascending order. */
    static int lockHolders(List<MapEntry<Contender>> queue) {
        // All entries before a holder are holders too, so the nearest one stands for all of them.
        return admitted(queue, (self, earlier) -> {
            List<MapEntry<Contender>> nearest = earlier.subList(Math.max(0, earlier.size() - 1), earlier.size());
            return forLock(self, self.key(), new MapPage<>(self.version(), nearest, false), entry -> false);
        });
    }

    /** Returns how many entries at the start of a semaphore's queue may acquire. The queue is in ascending order. */
    static int permitHolders(List<MapEntry<Contender>> queue, int capacity) {
        return admitted(
                queue, (self, earlier) -> forPermits(self, new MapPage<>(self.version(), earlier, false), capacity));
    }

    private static int admitted(
            List<MapEntry<Contender>> queue, BiFunction<Position, List<MapEntry<Contender>>, Step> rule) {
        for (int i = 0; i < queue.size(); i++) {
            MapEntry<Contender> entry = queue.get(i);
            Position self = new Position(entry.key(), entry.versioned().version(), entry.value(), true, false);
            if (!(rule.apply(self, queue.subList(0, i)) instanceof Step.Acquire)) {
                return i;
            }
        }
        return queue.size();
    }

    /** Decides when the waiter's timer fires. The read is fallback polling for a missed notification. */
    static Step onTimer(Position self) {
        return self.mayWait() ? new Step.Read(self.key()) : afterWaitTime(self);
    }

    private static Step blockedBy(Position self, List<MapEntry<Contender>> blockers) {
        return self.mayWait() ? new Step.Wait(blockers) : afterWaitTime(self);
    }

    private static Step afterWaitTime(Position self) {
        return self.expectsReply() ? new Step.AwaitReply() : new Step.Leave();
    }
}
