package io.distsync.cache;

import io.distsync.backend.CacheStore.Address;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The memory of one cache: its entries, its stripes, and the loads that callers may join. It is thread-safe. */
final class MemoryLevel<V> {

    private static final int EVENT_COUNTERS = 4_096;

    final EntryTable<V> table;
    /** An invalidation removes the load of its key, so that later callers do not wait for an outdated value. */
    final ConcurrentHashMap<Address, SharedLoad<V>> loads = new ConcurrentHashMap<>();

    final List<MemoryStripe<V>> stripes;

    MemoryLevel(CacheContext context, CacheOptions options, Counters counters) {
        EntryTable<V> entries = new EntryTable<>(context.hitClock(), options.maximumSize(), counters);
        int count = context.store().stripes();
        table = entries;
        stripes = Stream.generate(() -> new MemoryStripe<>(entries, options, Math.max(1, EVENT_COUNTERS / count)))
                .limit(count)
                .toList();
    }

    MemoryStripe<V> stripe(Address key) {
        return stripes.get(key.stripe());
    }

    void invalidate(Address key, long position) {
        loads.remove(key);
        stripe(key).invalidate(key.id(), position);
    }

    void discard(Address key) {
        loads.remove(key);
        stripe(key).discard(key.id());
    }

    void clear(int stripe, long position) {
        loads.keySet().removeIf(key -> key.stripe() == stripe);
        stripes.get(stripe).clear(position);
    }

    void discardAll(int stripe) {
        loads.keySet().removeIf(key -> key.stripe() == stripe);
        stripes.get(stripe).discardAll();
    }

    CacheMode mode() {
        return stripes.stream()
                .map(stripe -> CacheRules.mode(stripe.state()))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }
}
