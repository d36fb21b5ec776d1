package io.distsync.benchmarks.cache;

import io.distsync.cache.SyncCache;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the highest rate of evictions by the number of nodes. A round ends when every node has dropped a key that
 * was evicted last, so a backlog of messages counts.
 */
final class CacheFanOut {

    private static final String LAST = "last";

    private CacheFanOut() {}

    static void run(boolean quick) {
        Results rate = new Results("evictions per second");
        Results deliveries = new Results("nodes x evictions per second");
        Results serverCpu = new Results("microseconds of Redis CPU per eviction");
        int writes = quick ? 100 : 10_000;
        try (CacheFixture fixture = new CacheFixture()) {
            List<SyncCache<String, String>> nodes = new ArrayList<>();
            for (int count : quick ? List.of(2) : List.of(2, 10, 50)) {
                while (nodes.size() < count) {
                    nodes.add(fixture.node(CacheFixture.OPTIONS));
                }
                secondsToEvict(nodes, writes * 50 / count);
                for (int round = 0; round < 5; round++) {
                    double cpu = fixture.serverCpuMicros();
                    double perSecond = writes / secondsToEvict(nodes, writes);
                    rate.add(count + " nodes", perSecond);
                    deliveries.add(count + " nodes", perSecond * count);
                    serverCpu.add(count + " nodes", (fixture.serverCpuMicros() - cpu) / writes);
                }
            }
        }
        List.of(rate, deliveries, serverCpu).forEach(Results::print);
    }

    private static double secondsToEvict(List<SyncCache<String, String>> nodes, int writes) {
        SyncCache<String, String> writer = nodes.get(0);
        writer.put(LAST, CacheFixture.VALUE);
        CacheFixture.awaitCondition(
                "the key in every memory",
                () -> nodes.stream()
                        .allMatch(node -> node.getIfPresent(LAST) != null
                                && node.statistics().size() == 1));
        long start = System.nanoTime();
        CacheFixture.pipeline(writes, i -> writer.evictAsync("item:" + i));
        writer.evict(LAST);
        nodes.forEach(node -> CacheFixture.awaitCondition(
                "the last eviction", () -> node.statistics().size() == 0));
        double seconds = (System.nanoTime() - start) / 1e9;
        CacheFixture.require("no failed eviction", writer.statistics().storeFailures() == 0);
        return seconds;
    }
}
