package io.distsync.benchmarks.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Contender;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.runner.Metric;
import io.distsync.benchmarks.runner.Trial;
import io.distsync.cache.CacheMode;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.testsupport.redis.RedisServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The comparisons of the near cache. */
public final class CacheComparisons {

    private static final int KEYS = 1_000;
    private static final String VALUE = "v".repeat(100);
    private static final CacheOptions OPTIONS = CacheOptions.defaults().withTimeToLive(Duration.ofHours(1));

    private CacheComparisons() {}

    /** Returns the comparisons in the order of the table. */
    public static List<Comparison> all() {
        return List.of(new Comparison(
                "cache-hit",
                "1 thread reads from memory",
                Metric.RATE,
                List.of(
                        new Contender("distsync", CacheComparisons::nearCacheHits),
                        new Contender("Caffeine", fixture -> caffeineHits()))));
    }

    private static Trial nearCacheHits(Fixture fixture) {
        RedisServer redis = fixture.startRedis("maxmemory 2gb", "maxmemory-policy volatile-lru");
        SyncCaches caches = fixture.own(SyncCaches.using(fixture.service(fixture.backend(redis))));
        SyncCache<String, String> cache = caches.cache("items", String.class, OPTIONS);
        Checks.eventually("the cache is connected", () -> cache.mode() == CacheMode.NORMAL);
        return hits(cache::put, cache::getIfPresent);
    }

    /** Has the size and the time to live of the near cache. */
    private static Trial caffeineHits() {
        var cache = Caffeine.newBuilder()
                .maximumSize(OPTIONS.maximumSize())
                .expireAfterWrite(OPTIONS.timeToLive())
                .<String, String>build();
        return hits(cache::put, cache::getIfPresent);
    }

    private static Trial hits(BiConsumer<String, String> put, Function<String, @Nullable String> get) {
        String[] keys = IntStream.range(0, KEYS).mapToObj(i -> "item:" + i).toArray(String[]::new);
        Stream.of(keys).forEach(key -> put.accept(key, VALUE));
        Runnable reader = () -> Checks.require(
                "the read is a hit", get.apply(keys[ThreadLocalRandom.current().nextInt(KEYS)]) != null);
        return Trial.ofRate(List.of(reader), reads -> {});
    }
}
