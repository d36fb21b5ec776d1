package io.distsync.benchmarks.page;

import io.distsync.DistributedSync;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.benchmarks.event.ItemAdded;
import io.distsync.benchmarks.event.Journal;
import io.distsync.benchmarks.event.ServiceJournal;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.runner.Heap;
import io.distsync.cache.CacheMode;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.testsupport.redis.RedisServer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** Measures the memory of topics, entries and events, as the growth over many of them. */
final class Footprints {

    static final String HEADER = "| Item | Size |\n|---|---|";

    private static final int COUNT = 10_000;
    private static final int THREADS = 50;
    private static final String VALUE = "v".repeat(100);
    private static final Topic<String> TOPIC = Topic.of("sizes", String.class);

    private Footprints() {}

    /** Returns the rows of the table. */
    static List<String> measure() {
        try (Fixture fixture = new Fixture()) {
            RedisServer redis = fixture.startRedis();
            SyncService node = fixture.service(fixture.backend(redis));
            SyncMap<String> entries = node.map(TOPIC);
            SyncCache<String, String> cache = fixture.own(SyncCaches.using(node))
                    .cache("sizes", String.class, CacheOptions.defaults().withMaximumSize(10L * COUNT));
            Checks.eventually("the cache is connected", () -> cache.mode() == CacheMode.NORMAL);
            SyncService member = fixture.service(fixture.own(
                    RaftSyncBackend.builder(fixture.directory().resolve("raft")).build()));
            SyncMap<String> map = member.map(TOPIC);
            List<DistributedSync<String>> handles = Collections.synchronizedList(new ArrayList<>());
            fixture.onClose(() -> handles.forEach(DistributedSync::close));
            return List.of(
                    row(
                            "Redis memory of a map entry of 100 bytes",
                            THREADS,
                            i -> entries.put("stored:" + i, VALUE),
                            () -> usedMemory(redis)),
                    row(
                            "Redis memory of a state of 100 bytes",
                            THREADS,
                            i -> node.send(TOPIC.withName("stored:" + i), VALUE),
                            () -> usedMemory(redis)),
                    heap(
                            "Heap of a state of 100 bytes that the node has written",
                            i -> node.send(TOPIC.withName("written:" + i), VALUE)),
                    heap("Heap of a handle", i -> handles.add(node.sync(topic(i)))),
                    heap("Heap of a near cache entry, without its value", i -> cache.put("item:" + i, VALUE)),
                    heap("Heap of a map entry of 100 bytes in a Raft member", i -> map.put("key:" + i, VALUE)),
                    heap("Heap of a state of 100 bytes in a Raft member", i -> member.send(topic(i), VALUE)),
                    events("Redis memory of a small event, from 50 threads", THREADS, fixture),
                    events("Redis memory of a small event, from one thread", 1, fixture));
        }
    }

    private static Topic<String> topic(int number) {
        return TOPIC.withName("topic-" + number);
    }

    private static String heap(String item, IntConsumer add) {
        return row(item, THREADS, add, Heap::used);
    }

    private static String events(String item, int threads, Fixture fixture) {
        RedisServer redis = fixture.startRedis();
        Journal journal = ServiceJournal.open(fixture, fixture.service(fixture.backend(redis)));
        return row(
                item, threads, i -> journal.append("order-" + i % THREADS, ItemAdded.SAMPLE), () -> usedMemory(redis));
    }

    private static long usedMemory(RedisServer redis) {
        return Long.parseLong(
                String.valueOf(redis.call("INFO", "memory")).replaceAll("(?s).*used_memory:(\\d+).*", "$1"));
    }

    /** The first items also load classes and fill buffers, so only the second batch counts. */
    private static String row(String item, int threads, IntConsumer add, LongSupplier used) {
        addAll(0, threads, add);
        long before = used.getAsLong();
        addAll(COUNT, threads, add);
        return "| %s | %s bytes |".formatted(item, MeasuredRow.round((used.getAsLong() - before) / (double) COUNT));
    }

    private static void addAll(int first, int threads, IntConsumer add) {
        ExecutorService executor = Executors.newFixedThreadPool(threads);
        try {
            IntStream.range(first, first + COUNT)
                    .mapToObj(i -> executor.submit(() -> add.accept(i)))
                    .toList()
                    .forEach(added -> Checks.unchecked(added::get));
        } finally {
            executor.shutdownNow();
        }
    }
}
