package io.distsync.boot.internal.cache;

import io.distsync.backend.PayloadFormat;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.internal.recipe.cache.DeferrableCache;
import io.distsync.time.TimeSource;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.util.ClassUtils;

/** A {@link CacheManager} for near caches. It opens each cache on its first use. */
final class SyncCacheManager implements CacheManager {

    /* Threads. Opening a cache may block, so it happens outside the map. SyncCaches returns one cache for each name. */

    static final boolean TRANSACTIONS_PRESENT = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            SyncCacheManager.class.getClassLoader());

    private final SyncCaches caches;
    private final SyncCacheProperties properties;
    private final PayloadFormat<Object> format;
    private final TrustedClasses trusted;
    private final DeclaredCaches declared;
    private final TimeSource time;
    private final Map<String, Cache> byName = new ConcurrentHashMap<>();

    SyncCacheManager(
            SyncCaches caches,
            SyncCacheProperties properties,
            PayloadFormat<Object> format,
            TrustedClasses trusted,
            DeclaredCaches declared,
            TimeSource time) {
        this.caches = caches;
        this.properties = properties;
        this.format = format;
        this.trusted = trusted;
        this.declared = declared;
        this.time = time;
    }

    @Override
    public Cache getCache(String name) {
        Cache cache = byName.get(name);
        return cache != null ? cache : open(name);
    }

    /** Includes the caches that only other nodes have used so far, so that a caller can clear all caches. */
    @Override
    public Collection<String> getCacheNames() {
        return Stream.of(properties.caches().keySet().stream(), declared.names(), byName.keySet().stream())
                .flatMap(names -> names)
                .distinct()
                .sorted()
                .toList();
    }

    private Cache open(String name) {
        SyncCache<Object, Object> cache = caches.cache(name, format, options(name));
        ((DeferrableCache<?>) cache).joinKeyTypes();
        Cache opened = new SharedCache(cache, transactionsOf(cache), trusted, time);
        return byName.computeIfAbsent(name, unused -> opened);
    }

    /** A key that names a declared cache exactly belongs to no other one. */
    CacheOptions options(String name) {
        return properties.options(name, key -> declared.names().noneMatch(key::equals));
    }

    private CacheTransactions transactionsOf(SyncCache<Object, Object> cache) {
        return TRANSACTIONS_PRESENT && properties.transactionAware()
                ? new ThreadCacheTransactions(cache)
                : CacheTransactions.NONE;
    }
}
