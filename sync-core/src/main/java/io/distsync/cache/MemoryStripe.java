package io.distsync.cache;

import io.distsync.backend.CacheStore.State;
import io.distsync.cache.MemoryEntry.Content;
import io.distsync.cache.MemoryEntry.Generation;
import java.util.HashMap;
import java.util.Map;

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

    private final EntryTable<V> table;
    private final CacheOptions options;
    private final Map<String, Watch> watches = new HashMap<>();
    /** Counts events by the hash of their id. Unlike a watch, a count needs no release. */
    private final int[] events;

    private Generation confirmed = new Generation();
    private Generation unconfirmed = new Generation();
    private volatile State state = State.UNREACHABLE;
    private long feedLostAtNanos = Long.MIN_VALUE;
    private long lastClear = -1;
    private boolean closed;

    MemoryStripe(EntryTable<V> table, CacheOptions options, int eventCounters) {
        this.table = table;
        this.options = options;
        events = new int[eventCounters];
        enter(state);
    }

    /** The requests in flight for one id. A watch that has left the map admits no value. */
    static final class Watch {
        private int requests;
        private long position = Long.MIN_VALUE;
    }

    /** The condition of a key when its load began. */
    record Stamp(Generation generation, int events) {}

    State state() {
        return state;
    }

    synchronized Watch watch(String id) {
        Watch watch = watches.computeIfAbsent(id, absent -> new Watch());
        watch.requests++;
        return watch;
    }

    synchronized void release(String id, Watch watch) {
        if (--watch.requests == 0) {
            watches.remove(id, watch);
        }
    }

    /** Keeps a value that was current at the position, unless a newer event has arrived. */
    synchronized void keep(CacheKey key, Watch watch, long position, Content<V> content) {
        if (watches.get(key.id()) != watch) {
            invalidate(key.id(), position);
        } else if (position >= watch.position) {
            watch.position = position;
            events[counter(key.id())]++;
            table.put(new MemoryEntry<>(key, content, confirmed, position));
        }
    }

    synchronized Stamp stamp(String id) {
        return new Stamp(unconfirmed, events[counter(id)]);
    }

    /** Returns whether the value was kept. */
    synchronized boolean keepUnconfirmed(CacheKey key, Stamp stamp, Content<V> content) {
        if (!stamp.equals(stamp(key.id()))) {
            return false;
        }
        discard(key.id());
        table.put(new MemoryEntry<>(key, content, unconfirmed, Long.MIN_VALUE));
        return true;
    }

    /** Removes values that are older than the position, including those in flight. */
    synchronized void invalidate(String id, long position) {
        events[counter(id)]++;
        table.removeIfOlder(id, position);
        Watch watch = watches.get(id);
        if (watch != null) {
            watch.position = Math.max(watch.position, position);
        }
    }

    /** Removes the stored value. A concurrent invalidation must not return while the value is half removed. */
    synchronized void remove(String id) {
        table.remove(id);
    }

    /** Removes any value, including those in flight. */
    synchronized void discard(String id) {
        events[counter(id)]++;
        table.remove(id);
        watches.remove(id);
    }

    /** Applies a clear once, although its sender receives both the reply and the message. */
    synchronized void clear(long position) {
        if (position != lastClear) {
            discardAll();
            lastClear = position;
        }
    }

    synchronized void discardAll() {
        lastClear = -1;
        watches.clear();
        confirmed.end();
        confirmed = new Generation();
        enter(state);
    }

    synchronized void changeState(State next, long sinceNanos) {
        if (state == State.CONNECTED) {
            feedLostAtNanos = sinceNanos;
        }
        enter(next);
    }

    synchronized void close() {
        closed = true;
        discardAll();
    }

    private void enter(State next) {
        unconfirmed.end();
        unconfirmed = new Generation();
        if (!closed) {
            confirmed.trustedUntilNanos = CacheRules.trustedUntilNanos(options, next, feedLostAtNanos);
            unconfirmed.trustedUntilNanos = CacheRules.usesMemory(options, next) ? Long.MAX_VALUE : Long.MIN_VALUE;
        }
        table.onGenerationChange();
        state = next; // comes last, so reads already behave as the reported mode says
    }

    private int counter(String id) {
        return Math.floorMod(id.hashCode(), events.length);
    }
}
