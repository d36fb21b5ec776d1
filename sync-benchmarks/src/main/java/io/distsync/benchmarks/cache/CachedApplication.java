package io.distsync.benchmarks.cache;

import java.io.Serializable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ApplicationContext;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Measures two applications that share 1,000 rows and call {@code @Cacheable} 100 times for each {@code @CacheEvict}.
 * Each has four threads. The database is an array, so only the cache takes time.
 */
final class CachedApplication {

    private static final int ROWS = 1_000;
    private static final int WARM_UP_ROUNDS = 21;
    private static final int THREADS = 8;
    private static final int READS_PER_WRITE = 100;

    private final Results throughput = new Results("calls per second");
    private final Results serverCpu = new Results("microseconds of Redis CPU per call");
    private final Results traffic = new Results("bytes to and from Redis per call");
    private final Results queries = new Results("database queries per 1,000 calls");

    private CachedApplication() {}

    static void run(boolean quick) {
        try (CacheFixture fixture = new CacheFixture()) {
            List<Contender> contenders = List.of(
                    Contender.of("RedisCacheManager", () -> redisApplication(fixture)),
                    Contender.of("near cache", fixture::nearCacheApplication));
            Duration turn = Duration.ofMillis(quick ? 20 : 1_000);
            CachedApplication results = new CachedApplication();
            for (int round = quick ? 0 : -WARM_UP_ROUNDS; round < (quick ? 1 : 5); round++) {
                CachedApplication target = round < 0 ? new CachedApplication() : results;
                contenders.forEach(contender -> target.measure(fixture, contender, turn));
            }
            CacheFixture.awaitCondition("no stale row in the near cache", contenders.get(1)::isCurrent);
            List.of(results.throughput, results.serverCpu, results.traffic, results.queries)
                    .forEach(Results::print);
        }
    }

    private void measure(CacheFixture fixture, Contender contender, Duration turn) {
        double bytes = bytes(fixture);
        double cpu = fixture.serverCpuMicros();
        long start = System.nanoTime();
        List<CompletableFuture<Long>> workers = IntStream.range(0, THREADS)
                .mapToObj(i -> contender.nodes().get(i % 2))
                .map(node -> CompletableFuture.supplyAsync(
                        () -> work(node, start + turn.toNanos()), task -> new Thread(task).start()))
                .toList();
        double calls = workers.stream().mapToDouble(CompletableFuture::join).sum();
        throughput.add(contender.name(), calls * 1e9 / (System.nanoTime() - start));
        serverCpu.add(contender.name(), (fixture.serverCpuMicros() - cpu) / calls);
        traffic.add(contender.name(), (bytes(fixture) - bytes) / calls);
        queries.add(contender.name(), contender.database().queries.sumThenReset() * 1e3 / calls);
    }

    private static long work(Items items, long deadline) {
        long calls = 0;
        do {
            for (int i = 0; i < READS_PER_WRITE; i++) {
                long id = ThreadLocalRandom.current().nextInt(ROWS);
                CacheFixture.require("the requested row", items.find(id).id() == id);
            }
            items.change(ThreadLocalRandom.current().nextInt(ROWS));
            calls += READS_PER_WRITE + 1;
        } while (System.nanoTime() < deadline);
        return calls;
    }

    private static double bytes(CacheFixture fixture) {
        return fixture.info("total_net_input_bytes:") + fixture.info("total_net_output_bytes:");
    }

    private static ApplicationContext redisApplication(CacheFixture fixture) {
        LettuceConnectionFactory factory = new LettuceConnectionFactory("127.0.0.1", fixture.redis.port());
        factory.start();
        fixture.onClose(factory::destroy);
        return fixture.application(
                context -> context.registerBean(CacheManager.class, () -> RedisCacheManager.create(factory)));
    }

    private record Contender(String name, List<Items> nodes, Database database) {

        static Contender of(String name, Supplier<ApplicationContext> application) {
            Database database = new Database();
            List<Items> nodes = List.of(
                    application.get().getBean(Items.class), application.get().getBean(Items.class));
            nodes.forEach(node -> node.connect(database));
            return new Contender(name, nodes, database);
        }

        boolean isCurrent() {
            return nodes.stream()
                    .allMatch(node -> IntStream.range(0, ROWS)
                            .allMatch(id -> node.find(id).version() == database.versions.get(id)));
        }
    }

    record Item(long id, long version, String text) implements Serializable {}

    static final class Database {
        final AtomicLongArray versions = new AtomicLongArray(ROWS);
        final LongAdder queries = new LongAdder();
    }

    @EnableCaching
    static class Items {

        private Database database = new Database();

        public void connect(Database shared) {
            database = shared;
        }

        @Cacheable("items")
        public Item find(long id) {
            database.queries.increment();
            return new Item(id, database.versions.get((int) id), CacheFixture.VALUE);
        }

        @CacheEvict("items")
        public void change(long id) {
            database.versions.incrementAndGet((int) id);
        }
    }
}
