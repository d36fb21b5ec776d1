package io.distsync.cache;

import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Counts the events of all keys on a node by their hash. Unlike a watch, a count needs no release. A collision only
 * keeps an unconfirmed value out of memory. This class is thread-safe.
 */
final class EventCounts {

    private static final int COUNTERS = 1 << 14;

    private final AtomicIntegerArray counts = new AtomicIntegerArray(COUNTERS);

    int count(MemoryLevel<?> cache, String id) {
        return counts.get(index(cache, id));
    }

    void increment(MemoryLevel<?> cache, String id) {
        counts.incrementAndGet(index(cache, id));
    }

    private static int index(MemoryLevel<?> cache, String id) {
        return Math.floorMod(cache.hashCode() + id.hashCode(), COUNTERS);
    }
}
