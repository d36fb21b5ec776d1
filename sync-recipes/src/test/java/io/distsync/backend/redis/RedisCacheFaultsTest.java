package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Shared;
import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.cache.CacheLookup;
import io.distsync.cache.CacheMode;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Three nodes read 1,000 keys while a fourth changes them, and a fault repeats. No entry expires or settles,
 * so a stale entry would stay. {@code -Dsync.test.cache.seconds=30} sets the duration of each run.
 */
@ServerTest
@FullBuildTest
class RedisCacheFaultsTest {

    @RegisterExtension
    static final Shared<RedisStore> STORE = RedisStore.SHARED;

    private static final Duration DURATION = Duration.ofSeconds(Long.getLong("sync.test.cache.seconds", 3));
    private static final int KEYS = 1_000;
    /** These keys receive half of all reads and writes, which makes races frequent. */
    private static final int HOT_KEYS = 10;

    private static final CacheOptions OPTIONS = CacheOptions.defaults()
            .withTimeToLive(Duration.ofDays(1))
            .withSettlingTime(Duration.ZERO)
            .withMaxStale(Duration.ofSeconds(1));

    private final RedisServer server = RedisServer.start(Durability.NONE);
    private final List<Node> nodes = Stream.generate(Node::new).limit(4).toList();
    private final List<Node> readers = nodes.subList(1, 4);
    private final AtomicLongArray rows = new AtomicLongArray(KEYS);
    private final Queue<String> backwardReads = new ConcurrentLinkedQueue<>();
    private final LongAdder reads = new LongAdder();
    private final LongAdder writes = new LongAdder();
    private volatile int maxLoadMillis;
    private volatile boolean running = true;

    @AfterEach
    void stop() {
        nodes.forEach(Node::close);
        server.close();
    }

    @Test
    void connectionResets() {
        run("resets", round -> {
            FaultProxy proxy = victim(round).proxy;
            int accepted = proxy.accepted();
            proxy.cut();
            eventually().until(() -> proxy.accepted() > accepted);
        });
    }

    @Test
    void halfOpenConnections() {
        run("half-open", round -> {
            List<Node> silenced = List.of(victim(round), victim(round + 1));
            silenced.forEach(node -> node.proxy.hold());
            pause(3_000);
            awaitMode(silenced, CacheMode.LOCAL_ONLY);
            silenced.forEach(node -> node.proxy.release());
        });
    }

    @Test
    void stoppedServer() {
        run("stopped", round -> {
            server.pause();
            awaitMode(nodes, CacheMode.LOCAL_ONLY);
            server.resume();
        });
    }

    @Test
    void killAndRestartFromAnOldSnapshot() {
        run("kill -9", round -> {
            server.call("SAVE");
            awaitWrites();
            server.kill();
            awaitMode(nodes, CacheMode.LOCAL_ONLY);
            server.start();
        });
    }

    @Test
    void overtakenLoaders() {
        maxLoadMillis = 20;
        run("slow loaders", round -> {
            long before = rejectedFills();
            eventually().until(() -> rejectedFills() > before);
        });
    }

    /** Starts with the readers, so that they miss invalidations even in a run of one round. */
    private Node victim(int round) {
        return nodes.get((round + 1) % nodes.size());
    }

    private void run(String name, IntConsumer fault) {
        awaitMode(nodes, CacheMode.NORMAL);
        assertThat(staleEntries()).isZero();
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<?>> work = new ArrayList<>();
        work.add(threads.submit(() -> repeat(this::write)));
        for (Node reader : readers) {
            Stream.<IntConsumer>of(reader::read, reader::read, reader::lookUpAndFill)
                    .forEach(action -> work.add(threads.submit(() -> repeat(action))));
        }
        int rounds = 0;
        try {
            for (long start = System.nanoTime(); System.nanoTime() - start < DURATION.toNanos(); rounds++) {
                awaitMode(nodes, CacheMode.NORMAL);
                awaitWrites();
                fault.accept(rounds);
            }
        } finally {
            running = false; // later writes would repair the stale entries of the last fault
            threads.shutdown();
        }
        work.forEach(each -> assertThat(each).succeedsWithin(BOUND));
        awaitMode(nodes, CacheMode.NORMAL);

        eventually()
                .untilAsserted(
                        () -> assertThat(staleEntries()).as("stale entries").isZero());
        assertThat(backwardReads).isEmpty();
        System.out.printf(
                "%s: %d rounds, %s reads, %s writes, %d rejected fills%n",
                name, rounds, reads, writes, rejectedFills());
    }

    private void repeat(IntConsumer action) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        while (running) {
            action.accept(random.nextInt(random.nextBoolean() ? HOT_KEYS : KEYS));
            pause(2);
        }
    }

    private void write(int key) {
        long row = rows.incrementAndGet(key);
        if (isEvicted(key)) {
            nodes.get(0).cache.evict(key);
        } else {
            nodes.get(0).cache.put(key, row);
        }
        writes.increment();
    }

    /** The writer puts the other keys. Their reads have no order, because a delayed put may replace a newer value. */
    private static boolean isEvicted(int key) {
        return key % 4 != 0;
    }

    private long load(int key) {
        pause(ThreadLocalRandom.current().nextInt(maxLoadMillis + 1));
        long row = rows.get(key);
        pause(ThreadLocalRandom.current().nextInt(maxLoadMillis + 1));
        return row;
    }

    private long staleEntries() {
        return readers.stream()
                .flatMap(reader -> reader.readAll().entrySet().stream())
                .filter(entry -> entry.getValue() != rows.get(entry.getKey()))
                .count();
    }

    private long rejectedFills() {
        return readers.stream()
                .mapToLong(reader -> reader.cache.statistics().rejectedFills())
                .sum();
    }

    private void awaitWrites() {
        long before = writes.sum();
        eventually().until(() -> writes.sum() > before + 100);
    }

    private static void awaitMode(List<Node> nodes, CacheMode mode) {
        nodes.forEach(node -> eventually().until(() -> node.cache.mode() == mode));
    }

    /** Shapes the workload. No assertion depends on the duration. */
    private static void pause(int millis) {
        LockSupport.parkNanos(millis * 1_000_000L);
    }

    private final class Node {

        final FaultProxy proxy = FaultProxy.to(server.port());
        final SyncBackend backend = RedisSyncBackend.builder(
                        STORE.get().driver(), RedisURI.create("127.0.0.1", proxy.port()))
                .build();
        final SyncService service = SyncService.using(backend);
        final SyncCaches caches = SyncCaches.using(service);
        final SyncCache<Integer, Long> cache = caches.cache("rows", Long.class, OPTIONS);
        /** The newest value that any thread of this node has received. */
        final AtomicLongArray newest = new AtomicLongArray(KEYS);

        Map<Integer, Long> readAll() {
            return cache.getAll(
                    IntStream.range(0, KEYS).boxed().toList(),
                    missing -> missing.stream().collect(Collectors.toMap(key -> key, rows::get)));
        }

        void read(int key) {
            long before = newest.get(key);
            long value = Objects.requireNonNull(cache.get(key, RedisCacheFaultsTest.this::load));
            record(key, before, value);
        }

        /** Reads as a plain {@code @Cacheable} does. The cache cannot order a value that it has rejected. */
        void lookUpAndFill(int key) {
            long before = newest.get(key);
            CacheLookup<Long> lookup = cache.lookup(key);
            if (lookup instanceof CacheLookup.Hit<Long> hit) {
                record(key, before, Objects.requireNonNull(hit.value()));
            } else if (lookup instanceof CacheLookup.Miss<Long> miss) {
                long row = load(key);
                if (miss.fill(row)) {
                    record(key, before, row);
                }
            }
        }

        private void record(int key, long before, long value) {
            if (value < before && isEvicted(key)) {
                backwardReads.add("key " + key + ": " + value + " after " + before + " in mode " + cache.mode());
            }
            newest.accumulateAndGet(key, value, Math::max);
            reads.increment();
        }

        void close() {
            caches.close();
            service.close();
            backend.close();
            proxy.close();
        }
    }
}
