package io.distsync.boot.autoconfigure.cache;

import io.distsync.cache.CacheLookup;
import io.distsync.cache.SyncCache;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.support.SimpleValueWrapper;

/** The writes of one transaction to one cache. Only the thread of the transaction uses an instance. */
final class DeferredWrites {

    /** Bounds the memory of a transaction that reads many keys. Other writes are never dropped. */
    private static final int MAX_FILLS = 10_000;

    private static final int MAX_IN_FLIGHT = 256;

    private final Map<Object, CacheWrite.Keyed> byKey = new LinkedHashMap<>();
    private final List<CacheLookup.Miss<?>> awaited = new ArrayList<>();
    private boolean cleared;

    void add(CacheWrite write) {
        if (!(write instanceof CacheWrite.Keyed keyed)) {
            discard();
            cleared = true;
        } else if (write instanceof CacheWrite.Fill && (affects(keyed.key()) || byKey.size() >= MAX_FILLS)) {
            write.discard();
        } else {
            if (write instanceof CacheWrite.Fill fill) {
                awaited.add(fill.miss());
            }
            CacheWrite replaced = byKey.put(keyed.key(), keyed);
            if (replaced != null) {
                replaced.discard();
            }
        }
    }

    /** Returns whether the transaction must read the key from this object instead of the cache. */
    boolean affects(Object key) {
        return cleared || byKey.containsKey(key);
    }

    /** Returns the value that the transaction has put. A loaded value does not count, because it misses evictions. */
    Cache.@Nullable ValueWrapper read(Object key) {
        return byKey.get(key) instanceof CacheWrite.Put put ? new SimpleValueWrapper(put.value()) : null;
    }

    /** Ends the wait of other callers for the loaded values. The values can still be applied. */
    void releaseWaiters() {
        awaited.forEach(CacheLookup.Miss::abandon);
        awaited.clear();
    }

    /** Drops all values but keeps their invalidations. The result is correct whichever changes the database keeps. */
    void forgetValues() {
        byKey.values().forEach(CacheWrite::discard);
        byKey.values().removeIf(CacheWrite.Fill.class::isInstance);
        byKey.replaceAll((key, write) -> new CacheWrite.Evict(key));
    }

    void discard() {
        byKey.values().forEach(CacheWrite::discard);
        byKey.clear();
        cleared = false;
    }

    /** Applies and removes all writes. A write that fails does not prevent the others. */
    void applyTo(SyncCache<Object, Object> cache) {
        List<CacheWrite> writes = List.copyOf(byKey.values());
        byKey.clear();
        if (cleared) {
            cleared = false;
            cache.clear();
        }
        CompletableFuture<?>[] results = new CompletableFuture<?>[writes.size()];
        for (int i = 0; i < results.length; i++) {
            if (i >= MAX_IN_FLIGHT) {
                results[i - MAX_IN_FLIGHT].exceptionally(reportedBelow -> null).join();
            }
            results[i] = CompletableFuture.completedFuture(cache).thenCompose(writes.get(i)::applyAsync);
        }
        CompletableFuture.allOf(results).join();
    }
}
