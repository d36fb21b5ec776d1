package io.distsync.boot.internal.cache;

import io.distsync.cache.CacheLookup;
import io.distsync.cache.SyncCache;
import io.distsync.error.BackendUnavailableException;
import io.distsync.time.TimeSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.support.SimpleValueWrapper;

/**
 * The cache that applications obtain from the cache manager. A {@code put} after a miss may be the result of a load or
 * a new value. It therefore always reaches the other nodes, but expires early if another write came after the miss.
 */
final class SharedCache extends SpringCache {

    private final RecentMisses misses;

    SharedCache(
            SyncCache<Object, Object> cache, CacheTransactions transactions, TrustedClasses trusted, TimeSource time) {
        super(cache, transactions, trusted);
        misses = new RecentMisses(time);
    }

    @Override
    public void put(Object key, @Nullable Object value) {
        write(new CacheWrite.Put(key, fromSpring(value), misses.take(key)));
    }

    @Override
    public boolean evictIfPresent(Object key) {
        boolean present = contains(key);
        super.evictIfPresent(key);
        return present;
    }

    /** Returns whether the memory of this node had entries. The store does not count its entries. */
    @Override
    public boolean invalidate() {
        boolean hadEntries = cache.statistics().size() > 0;
        super.invalidate();
        return hadEntries;
    }

    @Override
    @Nullable
    ValueWrapper read(Object key) {
        CacheLookup<Object> lookup = cache.lookupNow(key);
        if (lookup instanceof CacheLookup.Hit<Object> hit) {
            return new SimpleValueWrapper(hit.value());
        }
        misses.addOwn(key, (CacheLookup.Miss<Object>) lookup);
        return null;
    }

    @Override
    public CompletableFuture<@Nullable ValueWrapper> retrieve(Object key) {
        if (transactions.affecting(key) != null) {
            return CompletableFuture.completedFuture(get(key));
        }
        return cache.lookupAsync(key).thenApply(lookup -> {
            if (lookup instanceof CacheLookup.Miss<Object> miss) {
                miss.abandon(); // A put is not certain to follow, so other callers must not wait.
                misses.addAnonymous(key, miss);
            }
            return wrap(lookup);
        });
    }

    @Override
    List<LaterWrites> superseded() {
        return CachedCall.laterWritesOf(SyncCacheInterceptor.currentCall());
    }

    @Override
    void apply(CacheWrite write) {
        write.apply(cache);
    }

    private boolean contains(Object key) {
        try {
            return cache.getEntry(key) != null;
        } catch (BackendUnavailableException e) {
            return false;
        }
    }
}
