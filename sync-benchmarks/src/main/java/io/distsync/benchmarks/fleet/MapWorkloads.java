package io.distsync.benchmarks.fleet;

import io.distsync.benchmarks.keys.SharedMap;
import io.distsync.benchmarks.runner.Arrivals;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Metric;
import io.distsync.benchmarks.runner.Trial;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The workloads on one {@link SharedMap}. Each fails unless the stored counters add up to the number of updates. */
public final class MapWorkloads {

    private static final int THREADS = 16;
    private static final int ENTRIES = 100_000;
    private static final int ACCOUNTS = 1_000;

    private MapWorkloads() {}

    /** One thread of each node increments one entry. */
    static Workload<Supplier<SharedMap>> singleThread() {
        return updates("single-thread", "One thread", 1, 1);
    }

    /** Sixteen threads of each node increment one entry. */
    static Workload<Supplier<SharedMap>> hotKey() {
        return updates("hot-key", "Hot key", THREADS, 1);
    }

    /** Sixteen threads of each node increment random entries out of 100,000. */
    public static Workload<Supplier<SharedMap>> randomKeys() {
        return updates("keys", "Random keys", THREADS, ENTRIES);
    }

    /** As {@link #randomKeys}, with 256 threads on each node. */
    static Workload<Supplier<SharedMap>> manyThreads() {
        return updates("many-threads", "256 threads", 256, ENTRIES);
    }

    /** As {@link #randomKeys}, but each run of the update function waits 10 ms. */
    static Workload<Supplier<SharedMap>> slowFunctions() {
        Runnable work = () -> Checks.pause(Duration.ofMillis(10));
        return new Workload<>("slow-functions", "Slow functions", Metric.RATE, (fleet, node) -> {
            List<SharedMap> maps = fleet.each(node);
            return Workload.rate(
                    fleet,
                    onRandomEntries(maps, ENTRIES, (map, key) -> map.increment(key, work)),
                    THREADS,
                    updates -> verify(maps.get(0), ENTRIES, updates));
        });
    }

    /** Updates of random entries out of 100,000 arrive at random times. */
    public static Workload<Supplier<SharedMap>> randomArrivals(int percentile) {
        return new Workload<>(
                "arrivals-" + percentile,
                percentile == 50 ? "Median" : percentile + "th percentile",
                Metric.TIME,
                (fleet, node) -> {
                    List<SharedMap> maps = fleet.each(node);
                    return new RandomCalls(
                            onRandomEntries(maps, ENTRIES, SharedMap::increment)
                                    .map(fleet.meter()::observe)
                                    .toList(),
                            percentile,
                            updates -> verify(maps.get(0), ENTRIES, updates));
                });
    }

    /** Sixteen threads of each node change two of 1,000 accounts together. The first of them is random or always the same. */
    public static Workload<Supplier<SharedMap>> transfers(boolean isHot) {
        String title = isHot ? "One hot account" : "Random accounts";
        return new Workload<>(isHot ? "transfers-hot" : "transfers", title, Metric.RATE, (fleet, node) -> {
            List<SharedMap> maps = fleet.each(node);
            List<String> keys = fill(maps.get(0), ACCOUNTS);
            maps.forEach(map -> map.preload(keys));
            Stream<Runnable> transfers = maps.stream().map(map -> () -> {
                int from = isHot ? 0 : ThreadLocalRandom.current().nextInt(ACCOUNTS);
                int to = (from + ThreadLocalRandom.current().nextInt(1, ACCOUNTS)) % ACCOUNTS;
                map.transfer(keys.get(from), keys.get(to));
            });
            return Workload.rate(fleet, transfers, THREADS, count -> verify(maps.get(0), ACCOUNTS, 2 * count));
        });
    }

    /** One thread writes a table of 10,000 rows with one call. Each call changes every row. */
    static Workload<Map<String, String>> putAll() {
        return new Workload<>("put-all", "`putAll` of 10,000 rows", Metric.RATE, (fleet, map) -> {
            Map<String, String> table =
                    IntStream.range(0, 10_000).boxed().collect(Collectors.toMap(row -> "key-" + row, row -> ""));
            AtomicLong calls = new AtomicLong();
            Runnable write = () -> {
                String value = "%0100d".formatted(calls.incrementAndGet());
                table.replaceAll((key, earlier) -> value);
                map.putAll(table);
            };
            return Workload.rate(
                    fleet,
                    Stream.of(write),
                    1,
                    count -> Checks.requireEqual(
                            "number of current rows",
                            map.entrySet().stream()
                                    .filter(table.entrySet()::contains)
                                    .distinct()
                                    .count(),
                            table.size()));
        });
    }

    /** A further node increments an entry. The time ends when the listeners of all nodes have the new value. */
    static Workload<Supplier<SharedMap>> listener() {
        return new Workload<>("listener", "Listener", Metric.TIME, (fleet, node) -> {
            SharedMap writer = node.get();
            String key = fill(writer, 1).get(0);
            writer.preload(List.of(key));
            Arrivals arrivals = new Arrivals();
            fleet.each(node).forEach(map -> map.listen(key, arrivals.newListener()));
            Runnable write = fleet.meter().observe(() -> writer.increment(key));
            return Trial.ofTime(() -> arrivals.time(fleet.size(), write), updates -> {
                verify(writer, 1, updates);
                arrivals.verify();
            });
        });
    }

    private static Workload<Supplier<SharedMap>> updates(String name, String title, int threads, int entries) {
        return new Workload<>(name, title, Metric.RATE, (fleet, node) -> {
            List<SharedMap> maps = fleet.each(node);
            return Workload.rate(
                    fleet,
                    onRandomEntries(maps, entries, SharedMap::increment),
                    threads,
                    updates -> verify(maps.get(0), entries, updates));
        });
    }

    /** Fills the map, and returns for each node the update of a random entry. */
    private static Stream<Runnable> onRandomEntries(
            List<SharedMap> maps, int entries, BiConsumer<SharedMap, String> update) {
        List<String> keys = fill(maps.get(0), entries);
        maps.forEach(map -> map.preload(keys));
        return maps.stream()
                .map(map -> () ->
                        update.accept(map, keys.get(ThreadLocalRandom.current().nextInt(entries))));
    }

    /** Creates the entries, and returns their keys. */
    private static List<String> fill(SharedMap map, int entries) {
        List<String> keys =
                IntStream.range(0, entries).mapToObj(number -> "key-" + number).toList();
        for (int from = 0; from < entries; from += SharedMap.CHUNK) {
            map.putAll(keys.subList(from, Math.min(entries, from + SharedMap.CHUNK)).stream()
                    .collect(Collectors.toMap(key -> key, key -> SharedMap.INITIAL)));
        }
        return keys;
    }

    private static void verify(SharedMap map, int entries, long updates) {
        Collection<String> values = map.fetchAll();
        Checks.requireEqual("number of entries", values.size(), entries);
        Checks.requireEqual(
                "sum of the counters",
                values.stream().mapToLong(SharedMap::counter).sum(),
                updates);
    }
}
