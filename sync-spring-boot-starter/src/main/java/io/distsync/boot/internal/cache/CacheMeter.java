package io.distsync.boot.internal.cache;

import static io.distsync.boot.internal.cache.CacheMeters.CACHE;
import static io.distsync.boot.internal.cache.CacheMeters.MANAGER;
import static io.distsync.boot.internal.cache.CacheMeters.NAME;
import static io.micrometer.core.instrument.Meter.Type.COUNTER;
import static io.micrometer.core.instrument.Meter.Type.GAUGE;

import io.distsync.boot.autoconfigure.metrics.DocumentedMeter;
import io.distsync.boot.autoconfigure.metrics.MeterTag;
import io.micrometer.core.instrument.Meter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The meters of a cache. Those named {@code cache.*} follow the conventions of Micrometer and Spring Boot. */
enum CacheMeter implements DocumentedMeter {
    GETS(
            "cache.gets",
            COUNTER,
            null,
            "Number of reads by the level that answered",
            CACHE,
            NAME,
            MANAGER,
            CacheMeters.RESULT,
            CacheMeters.LEVEL),
    PUTS("cache.puts", COUNTER, null, "Number of values that were written or loaded", CACHE, NAME, MANAGER),
    REMOVALS("cache.removals", COUNTER, null, "Number of keys that the application evicted", CACHE, NAME, MANAGER),
    EVICTIONS(
            "cache.evictions",
            COUNTER,
            null,
            "Number of entries that left memory because of their age or the maximum size",
            CACHE,
            NAME,
            MANAGER),
    SIZE("cache.size", GAUGE, null, "Approximate number of entries in memory", CACHE, NAME, MANAGER),
    LOADS(
            "sync.cache.loads",
            COUNTER,
            null,
            "Number of loader calls; a @Cacheable method counts only with sync = true",
            CACHE,
            CacheMeters.OUTCOME),
    LOAD_TIME("sync.cache.load.time", COUNTER, "seconds", "Total duration of the loader calls", CACHE),
    STALE_HITS(
            "sync.cache.stale.hits",
            COUNTER,
            null,
            "Number of expired values that replaced a failed or slow load",
            CACHE),
    REJECTED_FILLS(
            "sync.cache.fills.rejected",
            COUNTER,
            null,
            "Number of loaded values that a write or another load had overtaken",
            CACHE),
    ERRORS(
            "sync.cache.errors",
            COUNTER,
            null,
            "Number of reads and writes that could not use the shared level",
            CACHE,
            CacheMeters.CAUSE),
    PENDING("sync.cache.invalidations.pending", GAUGE, null, "Number of invalidations that wait for the store", CACHE),
    MODE("sync.cache.mode", GAUGE, null, "1 for the current mode of the cache, otherwise 0", CACHE, CacheMeters.MODE);

    @SuppressWarnings("ImmutableEnumChecker") // The definition is immutable.
    private final Definition definition;

    CacheMeter(String name, Meter.Type type, @Nullable String unit, String description, MeterTag... tags) {
        this.definition = new Definition(name, type, unit, description, List.of(tags));
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
