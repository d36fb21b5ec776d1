package io.distsync.benchmarks.cache;

import io.distsync.cache.SyncCache;
import io.lettuce.core.ScriptOutputType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Compares blocking writes with a script that sets a key and publishes it. Each contender has two subscribers, the
 * writer and one other node. The contenders alternate in short turns, so they share any drift of the machine.
 */
final class CacheWrites {

    private static final String SCRIPT =
            "redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2]) return redis.call('PUBLISH', ARGV[3], KEYS[1])";
    /** The least that a cache with stripes must do. It sends no count, so a node could not detect a lost message. */
    private static final String COUNTING_SCRIPT = """
            local KEYS, ARGV, call = KEYS, ARGV, redis.call
            local count = call('INCR', KEYS[1])
            call('PSETEX', KEYS[2], ARGV[1], ARGV[2])
            call('PUBLISH', KEYS[1], KEYS[2])
            return count""";

    private static final int STRIPES = 256;
    private static final String SCRIPT_MICROS = "cmdstat_evalsha:calls=\\d+,usec=";
    private static final int KEYS = 1_000;

    private final Results latency = new Results("microseconds per write");
    private final Results serverCpu = new Results("microseconds of Redis CPU per write");
    private final Results scriptTime = new Results("microseconds inside the script");

    private CacheWrites() {}

    static void run(boolean quick) {
        try (CacheFixture fixture = new CacheFixture()) {
            SyncCache<String, String> cache = fixture.node(CacheFixture.OPTIONS);
            fixture.node(CacheFixture.OPTIONS);
            Map<String, Consumer<String>> writers = new LinkedHashMap<>();
            writers.put("script", script(fixture));
            writers.put("script that also counts", countingScript(fixture));
            writers.put("put", key -> cache.put(key, CacheFixture.VALUE));
            writers.put("evict", cache::evict);

            new CacheWrites().measure(fixture, writers, quick ? 0 : 50);
            CacheWrites results = new CacheWrites();
            results.measure(fixture, writers, quick ? 1 : 31);

            CacheFixture.require("no failed write", cache.statistics().storeFailures() == 0);
            List.of(results.latency, results.serverCpu, results.scriptTime).forEach(Results::print);
        }
    }

    private void measure(CacheFixture fixture, Map<String, Consumer<String>> writers, int rounds) {
        for (int round = 0; round < rounds; round++) {
            writers.forEach((name, writer) -> {
                double inScripts = fixture.info(SCRIPT_MICROS);
                double cpu = fixture.serverCpuMicros();
                long start = System.nanoTime();
                for (int i = 0; i < KEYS; i++) {
                    writer.accept("item:" + i);
                }
                latency.add(name, (System.nanoTime() - start) / 1e3 / KEYS);
                serverCpu.add(name, (fixture.serverCpuMicros() - cpu) / KEYS);
                scriptTime.add(name, (fixture.info(SCRIPT_MICROS) - inScripts) / KEYS);
            });
        }
    }

    private static Consumer<String> script(CacheFixture fixture) {
        return script(
                fixture,
                SCRIPT,
                new String[] {"items"},
                key -> new String[] {key},
                CacheFixture.VALUE,
                "3600000",
                "items");
    }

    private static Consumer<String> countingScript(CacheFixture fixture) {
        String[] stripes =
                IntStream.range(0, STRIPES).mapToObj(i -> "stripe:" + i).toArray(String[]::new);
        return script(
                fixture,
                COUNTING_SCRIPT,
                stripes,
                key -> new String[] {stripes[Math.floorMod(key.hashCode(), STRIPES)], "counted:" + key},
                "3600000",
                CacheFixture.VALUE);
    }

    private static Consumer<String> script(
            CacheFixture fixture,
            String text,
            String[] channels,
            Function<String, String[]> keys,
            String... arguments) {
        var connection = fixture.client.connect();
        fixture.client.connectPubSub().sync().subscribe(channels);
        fixture.client.connect(); // The other node's connection gives all contenders the same event loops.
        fixture.client.connectPubSub().sync().subscribe(channels);
        String sha = connection.sync().scriptLoad(text);
        return key -> connection
                .async()
                .evalsha(sha, ScriptOutputType.INTEGER, keys.apply(key), arguments)
                .toCompletableFuture()
                .join();
    }
}
