package io.distsync.benchmarks.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.distsync.benchmarks.Spread;
import io.distsync.cache.SyncCache;
import io.lettuce.core.SetArgs;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.stream.IntStream;

/** Fills one cache, and compares its memory with plain Redis keys and with Caffeine. All values have 100 characters. */
final class CacheCapacity {

    private CacheCapacity() {}

    static void run(int entries) {
        Results redis = new Results("bytes per entry in Redis");
        Results heap = new Results("bytes per entry on the heap, without the value");
        redis.add("SET with a time to live", plainBytes(entries) / entries);
        heap.add("Caffeine", caffeineBytes(entries) / entries);
        try (CacheFixture fixture = new CacheFixture()) {
            SyncCache<String, String> writer = fixture.node(CacheFixture.OPTIONS.withMaximumSize(entries));
            double redisBefore = fixture.info("used_memory:");
            double heapBefore = usedHeap();
            timed(
                    entries + " puts",
                    () -> CacheFixture.pipeline(entries, i -> writer.putAsync("item:" + i, CacheFixture.VALUE)));
            redis.add("near cache", (fixture.info("used_memory:") - redisBefore) / entries);
            heap.add("near cache", (usedHeap() - heapBefore) / entries);
            CacheFixture.require("all entries in Redis", fixture.info("db0:keys=\\d+,expires=") >= entries);
            CacheFixture.require("all entries in memory", writer.statistics().size() == entries);

            SyncCache<String, String> reader = fixture.node(CacheFixture.OPTIONS);
            for (int i = 0; i < entries; i += 100) {
                CacheFixture.require(
                        "the value on another node", CacheFixture.VALUE.equals(reader.getIfPresent("item:" + i)));
            }
            timed("clear", reader::clear);
            CacheFixture.awaitCondition("an empty cache", () -> writer.getIfPresent("item:0") == null);
        }
        redis.print();
        heap.print();
    }

    private static double plainBytes(int entries) {
        try (CacheFixture fixture = new CacheFixture()) {
            var commands = fixture.client.connect().async();
            double before = fixture.info("used_memory:");
            CacheFixture.pipeline(
                    entries, i -> commands.set("items::item:" + i, CacheFixture.VALUE, SetArgs.Builder.ex(3_600)));
            return fixture.info("used_memory:") - before;
        }
    }

    private static double caffeineBytes(int entries) {
        double before = usedHeap();
        var cache = Caffeine.newBuilder()
                .maximumSize(entries)
                .expireAfterWrite(Duration.ofHours(1))
                .executor(Runnable::run)
                .<String, String>build();
        IntStream.range(0, entries).forEach(i -> cache.put("item:" + i, CacheFixture.VALUE));
        double used = usedHeap() - before;
        CacheFixture.require("all entries in Caffeine", cache.estimatedSize() == entries);
        return used;
    }

    private static double usedHeap() {
        System.gc();
        return (double) ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private static void timed(String name, Runnable work) {
        long start = System.nanoTime();
        work.run();
        System.out.printf("%s: %s ms%n", name, Spread.format((System.nanoTime() - start) / 1e6));
    }
}
