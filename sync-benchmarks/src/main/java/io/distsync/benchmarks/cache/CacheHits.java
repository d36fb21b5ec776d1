package io.distsync.benchmarks.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.cache.SyncCache;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.redisson.api.RLocalCachedMap;
import org.redisson.api.RedissonClient;
import org.redisson.api.options.LocalCachedMapOptions;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.caffeine.CaffeineCache;

/**
 * Measures a memory hit. One thread reads 1,024 keys in turn, and each contender has its own JVM. Caffeine and the near
 * cache record reads only once they are half full, so both also run at their maximum size.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 3, time = 1)
@SuppressWarnings("NullAway.Init") // JMH sets the parameter and calls setUp.
public class CacheHits {

    private static final int KEYS = 1_024;
    private static final long DEFAULT_SIZE = CacheNodes.OPTIONS.maximumSize();

    public enum Reader {
        CAFFEINE,
        SYNC_CACHE,
        CAFFEINE_EXPIRING,
        CAFFEINE_SPRING,
        SYNC_CACHE_SPRING,
        CAFFEINE_FULL,
        SYNC_CACHE_FULL,
        REDISSON
    }

    @Param
    public Reader reader;

    private final String[] keys =
            IntStream.range(0, KEYS).mapToObj(i -> "item:" + i).toArray(String[]::new);
    private final Fixture fixture = new Fixture();
    private CacheNodes nodes;
    private Function<String, @Nullable Object> read;
    private int next;

    @Setup
    public void setUp() {
        nodes = new CacheNodes(fixture);
        switch (reader) {
            case CAFFEINE -> useCaffeine(Caffeine.newBuilder().maximumSize(DEFAULT_SIZE));
            case CAFFEINE_EXPIRING ->
                useCaffeine(Caffeine.newBuilder().maximumSize(DEFAULT_SIZE).expireAfterWrite(Duration.ofHours(1)));
            case CAFFEINE_FULL -> useCaffeine(Caffeine.newBuilder().maximumSize(KEYS));
            case SYNC_CACHE -> useNearCache(DEFAULT_SIZE);
            case SYNC_CACHE_FULL -> useNearCache(KEYS);
            case CAFFEINE_SPRING ->
                useSpring(new CaffeineCache(
                        "items", Caffeine.newBuilder().maximumSize(DEFAULT_SIZE).build()));
            case SYNC_CACHE_SPRING ->
                useSpring(Objects.requireNonNull(
                        nodes.nearCacheApplication().getBean(CacheManager.class).getCache("items")));
            case REDISSON -> useRedisson();
        }
    }

    @Benchmark
    public Object hit() {
        return Objects.requireNonNull(read.apply(keys[next++ & (KEYS - 1)]), "a miss invalidates the measurement");
    }

    @TearDown
    public void tearDown() {
        fixture.close();
    }

    private void useCaffeine(Caffeine<Object, Object> builder) {
        var cache = builder.<String, String>build();
        use(cache::put, cache::getIfPresent);
    }

    private void useNearCache(long size) {
        SyncCache<String, String> cache = nodes.nearCache(CacheNodes.OPTIONS.withMaximumSize(size));
        use(cache::put, cache::getIfPresent);
    }

    private void useSpring(Cache cache) {
        use(cache::put, key -> Objects.requireNonNull(cache.get(key)).get());
    }

    private void useRedisson() {
        RedissonClient redisson = fixture.redisson(nodes.redis());
        RLocalCachedMap<String, String> map = redisson.getLocalCachedMap(LocalCachedMapOptions.name("items"));
        use(map::fastPut, map::get);
    }

    private void use(BiConsumer<String, String> put, Function<String, @Nullable Object> get) {
        for (String key : keys) {
            put.accept(key, CacheNodes.VALUE);
        }
        read = get;
        System.gc(); // Compacts the entries, as in an application that has run for a while.
    }
}
