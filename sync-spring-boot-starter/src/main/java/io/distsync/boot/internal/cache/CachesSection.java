package io.distsync.boot.internal.cache;

import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.cache.CacheMode;
import io.distsync.cache.CacheStatistics;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Describes the open caches in the endpoint and in the health indicator. A degraded cache still answers. */
record CachesSection(List<SyncCaches> sources) implements StatusSection {

    private static final int MAX_HEALTH_NAMES = 20;

    @Override
    public String name() {
        return "caches";
    }

    @Override
    public @Nullable Object describe(int limit) {
        List<SyncCache<?, ?>> caches = caches();
        return caches.isEmpty()
                ? null
                : caches.stream().limit(limit).map(Descriptor::of).toList();
    }

    @Override
    public @Nullable Report health() {
        List<SyncCache<?, ?>> caches = caches();
        if (caches.isEmpty()) {
            return null;
        }
        CacheMode worst = CacheMode.NORMAL;
        List<String> degraded = new ArrayList<>();
        for (SyncCache<?, ?> cache : caches) {
            CacheMode mode = cache.mode();
            worst = mode.compareTo(worst) > 0 ? mode : worst;
            if (mode != CacheMode.NORMAL && degraded.size() < MAX_HEALTH_NAMES) {
                degraded.add(cache.name());
            }
        }
        return new Report(
                degraded.isEmpty() ? Level.UP : Level.DEGRADED,
                new TreeMap<>(Map.of("mode", worst, "degraded", degraded)));
    }

    private List<SyncCache<?, ?>> caches() {
        return sources.stream()
                .flatMap(source -> source.caches().stream())
                .sorted(Comparator.comparing(SyncCache::name))
                .toList();
    }

    record Descriptor(String name, CacheMode mode, Duration timeToLive, long maximumSize, CacheStatistics statistics) {

        static Descriptor of(SyncCache<?, ?> cache) {
            return new Descriptor(
                    cache.name(),
                    cache.mode(),
                    cache.options().timeToLive(),
                    cache.options().maximumSize(),
                    cache.statistics());
        }
    }
}
