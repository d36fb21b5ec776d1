package io.distsync.boot.autoconfigure.cache;

import io.distsync.cache.CacheLookup;
import io.distsync.cache.InternalPinnedKey;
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

    private final SyncCache<Object, Object> cache;
    private final Map<String, Pending> byId = new LinkedHashMap<>();
    private final List<CacheLookup.Miss<?>> awaited = new ArrayList<>();
    private boolean cleared;

    /** A write, and its key as it was at the call. The caller may modify the key before the commit. */
    private record Pending(InternalPinnedKey key, CacheWrite.Keyed write) {

        /** Stores no value for a modified key, because memory would find that value by the modified object. */
        CompletableFuture<?> applyAsync(SyncCache<Object, Object> cache) {
            if (key.isIntact()) {
                return write.applyAsync(cache);
            }
            write.discard();
            return isFill() ? CompletableFuture.completedFuture(null) : key.evictAsync();
        }

        boolean isFill() {
            return write instanceof CacheWrite.Fill;
        }

        void discard() {
            write.discard();
        }
    }

    DeferredWrites(SyncCache<Object, Object> cache) {
        this.cache = cache;
    }

    void add(CacheWrite write) {
        if (!(write instanceof CacheWrite.Keyed keyed)) {
            clear();
            return;
        }
        InternalPinnedKey key = InternalPinnedKey.of(cache, keyed.key());
        if (write instanceof CacheWrite.Fill fill) {
            if (cleared || byId.containsKey(key.id()) || byId.size() >= MAX_FILLS) {
                write.discard();
                return;
            }
            awaited.add(fill.miss());
        } else if (key.clearsOnWrite()) {
            clear();
        }
        Pending replaced = byId.put(key.id(), new Pending(key, keyed));
        if (replaced != null) {
            replaced.discard();
        }
    }

    private void clear() {
        discard();
        cleared = true;
    }

    /** Returns whether the transaction must read the key from this object instead of the cache. */
    boolean affects(Object key) {
        return cleared || byId.containsKey(InternalPinnedKey.of(cache, key).id());
    }

    /** Returns the value that the transaction has put. A loaded value does not count, because it misses evictions. */
    Cache.@Nullable ValueWrapper read(Object key) {
        InternalPinnedKey wanted = InternalPinnedKey.of(cache, key);
        Pending pending = byId.get(wanted.id());
        return pending != null && pending.write() instanceof CacheWrite.Put put && wanted.matches(pending.key())
                ? new SimpleValueWrapper(put.value())
                : null;
    }

    /** Ends the wait of other callers for the loaded values. The values can still be applied. */
    void releaseWaiters() {
        awaited.forEach(CacheLookup.Miss::abandon);
        awaited.clear();
    }

    /** Drops all values but keeps their invalidations. The result is correct whichever changes the database keeps. */
    void forgetValues() {
        byId.values().forEach(Pending::discard);
        byId.values().removeIf(Pending::isFill);
        byId.replaceAll((id, pending) ->
                new Pending(pending.key(), new CacheWrite.Evict(pending.write().key())));
    }

    void discard() {
        byId.values().forEach(Pending::discard);
        byId.clear();
        cleared = false;
    }

    /** Applies and removes all writes. A write that fails does not prevent the others. */
    void apply() {
        List<Pending> writes = List.copyOf(byId.values());
        byId.clear();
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
