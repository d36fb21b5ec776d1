package io.distsync.boot.internal.cache;

import io.distsync.boot.autoconfigure.metrics.MeterTag;
import io.distsync.cache.CacheMode;
import io.distsync.cache.CacheStatistics;
import io.distsync.cache.SyncCache;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.function.ToDoubleFunction;

/** Registers the meters of one cache. They read its statistics on demand, so they add no work to a cache access. */
record CacheMeters(SyncCache<?, ?> cache, MeterRegistry registry) {

    static final MeterTag CACHE = MeterTag.any("cache");
    static final MeterTag NAME = MeterTag.any("name");
    static final MeterTag MANAGER = MeterTag.oneOf("cache.manager", "cacheManager");
    static final MeterTag RESULT = MeterTag.oneOf("result", "hit", "miss");
    static final MeterTag LEVEL = MeterTag.oneOf("level", "memory", "store", "none");
    static final MeterTag OUTCOME = MeterTag.oneOf("result", "success", "failure");
    static final MeterTag MODE = MeterTag.oneOf("mode", CacheMode.values());
    static final MeterTag CAUSE = MeterTag.oneOf("cause", "store", "undecodable", "unshared");

    void register() {
        Tags own = Tags.of(CACHE.of(cache.name()));
        Tags standard = own.and(NAME.of(cache.name()), MANAGER.of("cacheManager"));
        count(CacheMeter.GETS, standard.and(RESULT.of("hit"), LEVEL.of("memory")), CacheStatistics::memoryHits);
        count(CacheMeter.GETS, standard.and(RESULT.of("hit"), LEVEL.of("store")), CacheStatistics::storeHits);
        count(CacheMeter.GETS, standard.and(RESULT.of("miss"), LEVEL.of("none")), CacheStatistics::misses);
        count(CacheMeter.PUTS, standard, CacheStatistics::puts);
        count(CacheMeter.REMOVALS, standard, CacheStatistics::removals);
        count(CacheMeter.EVICTIONS, standard, CacheStatistics::evictions);
        gauge(CacheMeter.SIZE, standard, it -> it.statistics().size());
        count(CacheMeter.LOADS, own.and(OUTCOME.of("success")), CacheStatistics::loads);
        count(CacheMeter.LOADS, own.and(OUTCOME.of("failure")), CacheStatistics::loadFailures);
        count(CacheMeter.LOAD_TIME, own, statistics -> statistics.loadTime().toNanos() / 1e9);
        count(CacheMeter.STALE_HITS, own, CacheStatistics::staleHits);
        count(CacheMeter.REJECTED_FILLS, own, CacheStatistics::rejectedFills);
        count(CacheMeter.ERRORS, own.and(CAUSE.of("store")), CacheStatistics::storeFailures);
        count(CacheMeter.ERRORS, own.and(CAUSE.of("undecodable")), CacheStatistics::undecodable);
        count(CacheMeter.ERRORS, own.and(CAUSE.of("unshared")), CacheStatistics::unshared);
        gauge(CacheMeter.PENDING, own, it -> it.statistics().pendingInvalidations());
        for (CacheMode mode : CacheMode.values()) {
            gauge(CacheMeter.MODE, own.and(MODE.of(mode)), it -> it.mode() == mode ? 1 : 0);
        }
    }

    private void count(CacheMeter meter, Tags tags, ToDoubleFunction<CacheStatistics> total) {
        meter.counter(cache, it -> total.applyAsDouble(it.statistics()))
                .tags(tags)
                .register(registry);
    }

    private void gauge(CacheMeter meter, Tags tags, ToDoubleFunction<SyncCache<?, ?>> value) {
        meter.gauge(cache, value).tags(tags).register(registry);
    }
}
