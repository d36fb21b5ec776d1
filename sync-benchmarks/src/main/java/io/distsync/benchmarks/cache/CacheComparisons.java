package io.distsync.benchmarks.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Contender;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.runner.Metric;
import io.distsync.benchmarks.runner.Trial;
import io.distsync.cache.SyncCache;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.sync.RedisCommands;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;

/** The comparisons of the near cache. {@link CacheHits} measures further kinds of hits with JMH. */
public final class CacheComparisons {

    private static final int KEYS = 1_000;
    private static final int READS_PER_EVICTION = 100;
    private static final int THREADS_PER_NODE = 4;
    private static final String SET_AND_PUBLISH =
            "redis.call('SET', KEYS[1], ARGV[1], 'EX', 3600) return redis.call('PUBLISH', ARGV[2], KEYS[1])";

    private CacheComparisons() {}

    /** Returns the comparisons in the order of the table. */
    public static List<Comparison> all() {
        return List.of(
                new Comparison(
                        "cache-hit",
                        "1 thread reads from memory",
                        Metric.RATE,
                        List.of(
                                new Contender("distsync", CacheComparisons::nearCacheHits),
                                new Contender("Caffeine", fixture -> caffeineHits()))),
                new Comparison(
                        "cache",
                        "2 nodes × 4 threads, `@Cacheable` with 1 % evictions",
                        Metric.RATE,
                        List.of(
                                new Contender("distsync", CacheComparisons::nearCacheCalls),
                                new Contender("RedisCacheManager", CacheComparisons::redisCacheCalls))),
                new Comparison(
                        "cache-write",
                        "1 thread puts",
                        Metric.RATE,
                        List.of(
                                new Contender("distsync", CacheComparisons::nearCachePuts),
                                new Contender("script", CacheComparisons::scriptPuts))));
    }

    private static Trial nearCacheHits(Fixture fixture) {
        SyncCache<String, String> cache = new CacheNodes(fixture).nearCache(CacheNodes.OPTIONS);
        return hits(cache::put, cache::getIfPresent);
    }

    /** Has the size and the time to live of the near cache. */
    private static Trial caffeineHits() {
        var cache = Caffeine.newBuilder()
                .maximumSize(CacheNodes.OPTIONS.maximumSize())
                .expireAfterWrite(CacheNodes.OPTIONS.timeToLive())
                .<String, String>build();
        return hits(cache::put, cache::getIfPresent);
    }

    private static Trial hits(BiConsumer<String, String> put, Function<String, @Nullable String> get) {
        String[] keys = IntStream.range(0, KEYS).mapToObj(i -> "item:" + i).toArray(String[]::new);
        Stream.of(keys).forEach(key -> put.accept(key, CacheNodes.VALUE));
        Runnable reader = () -> Checks.require(
                "the read is a hit", get.apply(keys[ThreadLocalRandom.current().nextInt(KEYS)]) != null);
        return Trial.ofRate(List.of(reader), reads -> {});
    }

    private static Trial nearCacheCalls(Fixture fixture) {
        AtomicLongArray database = new AtomicLongArray(KEYS);
        List<Items> nodes = twoNodes(new CacheNodes(fixture)::nearCacheApplication, database);
        return Trial.ofRate(
                callers(nodes),
                calls -> Checks.eventually(
                        "no node has a stale row",
                        () -> nodes.stream()
                                .allMatch(node -> IntStream.range(0, KEYS)
                                        .allMatch(id -> node.find(id).version() == database.get(id)))));
    }

    /** Stale rows are allowed here, because {@code RedisCacheManager} can store a row after its eviction. */
    private static Trial redisCacheCalls(Fixture fixture) {
        return Trial.ofRate(
                callers(twoNodes(new CacheNodes(fixture)::redisCacheApplication, new AtomicLongArray(KEYS))),
                calls -> {});
    }

    private static List<Items> twoNodes(Supplier<ApplicationContext> application, AtomicLongArray database) {
        List<Items> nodes = List.of(
                application.get().getBean(Items.class), application.get().getBean(Items.class));
        nodes.forEach(node -> node.connect(database));
        return nodes;
    }

    private static List<Runnable> callers(List<Items> nodes) {
        return nodes.stream()
                .flatMap(node -> Collections.<Runnable>nCopies(THREADS_PER_NODE, () -> call(node)).stream())
                .toList();
    }

    private static void call(Items items) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int id = random.nextInt(KEYS);
        if (random.nextInt(READS_PER_EVICTION + 1) == 0) {
            items.change(id);
        } else {
            Checks.requireEqual("id of the row", items.find(id).id(), id);
        }
    }

    private static Trial nearCachePuts(Fixture fixture) {
        CacheNodes nodes = new CacheNodes(fixture);
        SyncCache<String, String> writer = nodes.nearCache(CacheNodes.OPTIONS);
        SyncCache<String, String> reader = nodes.nearCache(CacheNodes.OPTIONS);
        return puts(writer::put, key -> {
            Checks.requireEqual("number of failed writes", writer.statistics().storeFailures(), 0);
            return reader.getIfPresent(key);
        });
    }

    /** Has two subscribers, like the near cache. */
    private static Trial scriptPuts(Fixture fixture) {
        RedisClient client = fixture.lettuce(fixture.startRedis());
        RedisCommands<String, String> commands = client.connect().sync();
        client.connectPubSub().sync().subscribe(CacheNodes.NAME);
        client.connectPubSub().sync().subscribe(CacheNodes.NAME);
        String script = commands.scriptLoad(SET_AND_PUBLISH);
        return puts(
                (key, value) ->
                        commands.evalsha(script, ScriptOutputType.INTEGER, new String[] {key}, value, CacheNodes.NAME),
                commands::get);
    }

    private static Trial puts(BiConsumer<String, String> put, Function<String, @Nullable String> get) {
        AtomicLong written = new AtomicLong();
        Runnable writer = () -> {
            long number = written.getAndIncrement();
            put.accept("item:" + number % KEYS, CacheNodes.VALUE + number);
        };
        return Trial.ofRate(
                List.of(writer),
                puts -> LongStream.range(Math.max(0, puts - KEYS), puts)
                        .forEach(number -> Checks.require(
                                "the last value is stored",
                                (CacheNodes.VALUE + number).equals(get.apply("item:" + number % KEYS)))));
    }
}
