package io.distsync.cache;

import io.distsync.backend.CacheStore.State;
import io.distsync.cache.FeedStates.Condition;
import io.distsync.cache.MemoryEntry.Content;
import io.distsync.cache.MemoryEntry.Generation;

/**
 * Decides which values of one stripe may enter and stay in memory.
 *
 * <p>Replies and invalidations arrive in any order. Each request therefore opens a {@link Watch}, which records the
 * highest position that this node has seen for the key. A reply enters memory only if it is not older.
 *
 * <p>A value that was loaded without the store has no position. It is <i>unconfirmed</i>: it enters memory only if
 * nothing happened to its key during the load, and it leaves when the state of the stripe changes.
 */
final class MemoryStripe<V> {

    /* Threads. The monitor guards all fields. Under it, only equals and hashCode of keys are application code. */

    private final MemoryLevel<V> level;
    private Generation confirmed = new Generation();
    private Generation unconfirmed = new Generation();
    private volatile Condition condition;

    MemoryStripe(MemoryLevel<V> level, Condition condition) {
        this.level = level;
        this.condition = condition;
        trust(condition);
    }

    /** The requests in flight for one id. A watch admits no value after it has left the map or its generation ended. */
    static final class Watch {

        private final Generation generation;
        private int requests;
        private long position = Long.MIN_VALUE;

        private Watch(Generation generation) {
            this.generation = generation;
        }
    }

    /** The condition of a key when its load began. */
    record Stamp(Generation generation, int events) {}

    State state() {
        return condition.state();
    }

    synchronized Watch watch(String id) {
        Watch watch = level.watches.get(id);
        if (watch == null || watch.generation.ended) {
            watch = new Watch(confirmed);
            level.watches.put(id, watch);
        }
        watch.requests++;
        return watch;
    }

    synchronized void release(String id, Watch watch) {
        if (--watch.requests == 0) {
            level.watches.remove(id, watch);
        }
    }

    /** Keeps a value that was current at the position, unless a newer event has arrived. */
    synchronized void keep(CacheKey key, Watch watch, long position, Content<V> content) {
        if (level.watches.get(key.id()) != watch || watch.generation.ended) {
            invalidate(key.id(), position);
        } else if (position >= watch.position) {
            watch.position = position;
            countEvent(key.id());
            level.table.put(new MemoryEntry<>(key, content, confirmed, position));
        }
    }

    synchronized Stamp stamp(String id) {
        return new Stamp(unconfirmed, level.context.events().count(level, id));
    }

    /** Returns whether the value was kept. */
    synchronized boolean keepUnconfirmed(CacheKey key, Stamp stamp, Content<V> content) {
        if (!stamp.equals(stamp(key.id()))) {
            return false;
        }
        discard(key.id());
        level.table.put(new MemoryEntry<>(key, content, unconfirmed, Long.MIN_VALUE));
        return true;
    }

    /** Removes values that are older than the position, including those in flight. */
    synchronized void invalidate(String id, long position) {
        countEvent(id);
        level.table.removeIfOlder(id, position);
        Watch watch = level.watches.get(id);
        if (watch != null) {
            watch.position = Math.max(watch.position, position);
        }
    }

    /** Removes the stored value. A concurrent invalidation must not return while the value is half removed. */
    synchronized void remove(String id) {
        level.table.remove(id);
    }

    /** Removes any value, including those in flight. */
    synchronized void discard(String id) {
        countEvent(id);
        level.table.remove(id);
        level.watches.remove(id);
    }

    synchronized void discardAll() {
        confirmed.end();
        confirmed = new Generation();
        enter(condition);
    }

    synchronized void enter(Condition next) {
        unconfirmed.end();
        unconfirmed = new Generation();
        trust(next);
        level.table.onGenerationChange();
        condition = next; // comes last, so reads already behave as the reported state says
    }

    private void trust(Condition next) {
        if (!level.isClosed()) {
            CacheOptions options = level.options;
            confirmed.trustedUntilNanos = CacheRules.trustedUntilNanos(options, next.state(), next.feedLostAtNanos());
            unconfirmed.trustedUntilNanos =
                    CacheRules.usesMemory(options, next.state()) ? Long.MAX_VALUE : Long.MIN_VALUE;
        }
    }

    private void countEvent(String id) {
        level.context.events().increment(level, id);
    }
}
