package io.distsync.benchmarks.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.distsync.cache.SyncCache;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;
import org.redisson.Redisson;
import org.redisson.api.RLocalCachedMap;
import org.redisson.api.RedissonClient;
import org.redisson.api.options.LocalCachedMapOptions;
import org.redisson.config.Config;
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
@SuppressWarnings("NullAway.Init") // JMH sets the parameter and calls setUp.
public class CacheHits {

    private static final int KEYS = 1_024;
    private static final int ROUNDS = 7;
    private static final long DEFAULT_SIZE = CacheFixture.OPTIONS.maximumSize();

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
    private CacheFixture fixture;
    private Function<String, @Nullable Object> read;
    private int next;

    static void run(boolean quick) throws RunnerException {
        if (quick) {
            Stream.of(Reader.values()).forEach(CacheHits::readOnce);
            return;
        }
        TimeValue time = TimeValue.milliseconds(100);
        Options options = new OptionsBuilder()
                .include(CacheHits.class.getName())
                .forks(1)
                .jvmArgs("-Xms256m", "-Xmx256m", "-XX:+AlwaysPreTouch")
                .warmupIterations(8)
                .warmupTime(time)
                .measurementIterations(12)
                .measurementTime(time)
                .shouldFailOnError(true)
                .verbosity(VerboseMode.SILENT)
                .build();
        Results results = new Results("ns per hit");
        for (int round = 0; round < ROUNDS; round++) {
            for (RunResult result : new Runner(options).run()) {
                results.add(
                        result.getParams().getParam("reader"),
                        result.getPrimaryResult().getScore());
            }
        }
        results.print();
    }

    private static void readOnce(Reader reader) {
        CacheHits hits = new CacheHits();
        hits.reader = reader;
        try {
            hits.setUp();
            CacheFixture.require("the stored value", hits.hit().equals(CacheFixture.VALUE));
        } finally {
            hits.tearDown();
        }
    }

    @Setup
    public void setUp() {
        fixture = new CacheFixture();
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
                useSpring(Objects.requireNonNull(fixture.nearCacheApplication()
                        .getBean(CacheManager.class)
                        .getCache("items")));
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
        SyncCache<String, String> cache = fixture.node(CacheFixture.OPTIONS.withMaximumSize(size));
        use(cache::put, cache::getIfPresent);
    }

    private void useSpring(Cache cache) {
        use(cache::put, key -> Objects.requireNonNull(cache.get(key)).get());
    }

    private void useRedisson() {
        Config config = new Config();
        config.setCodec(org.redisson.client.codec.StringCodec.INSTANCE);
        config.useSingleServer().setAddress(fixture.redis.uri());
        RedissonClient redisson = Redisson.create(config);
        fixture.onClose(redisson::shutdown);
        RLocalCachedMap<String, String> map = redisson.getLocalCachedMap(LocalCachedMapOptions.name("items"));
        use(map::fastPut, map::get);
    }

    private void use(BiConsumer<String, String> put, Function<String, @Nullable Object> get) {
        for (String key : keys) {
            put.accept(key, CacheFixture.VALUE);
        }
        read = get;
        System.gc(); // Compacts the entries, as in an application that has run for a while.
    }
}
