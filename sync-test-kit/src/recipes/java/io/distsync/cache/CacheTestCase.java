package io.distsync.cache;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.cache.CacheLookup.Miss;
import io.distsync.cache.CacheNodes.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The base of the cases of {@link CacheConformance}: nodes, and a database whose rows start as "old". */
abstract class CacheTestCase {

    static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
    static final Duration LONG = Duration.ofHours(1);
    static final Duration SHORT = Duration.ofMillis(30);
    static final String KEY = "key";

    /** Nothing expires or settles, so only an invalidation can remove a stale value. */
    static final CacheOptions OPTIONS = CacheOptions.defaults()
            .withTimeToLive(Duration.ofDays(1))
            .withNegativeTimeToLive(LONG)
            .withMaxStale(LONG)
            .withLoadWait(LONG)
            .withSettlingTime(Duration.ZERO);

    final Map<Object, String> rows = new ConcurrentHashMap<>();
    final AtomicInteger loads = new AtomicInteger();

    abstract CacheNodes nodes();

    Node node() {
        return node(OPTIONS);
    }

    Node node(CacheOptions options) {
        return nodes().start(options);
    }

    /** Starts a node with a cache for another type of values. */
    <V> SyncCache<Object, V> cacheOf(Class<V> type, CacheOptions options) {
        return node().caches.cache(nodes().cacheName + " typed", type, options);
    }

    String load(Object key) {
        loads.incrementAndGet();
        return rows.getOrDefault(key, "old");
    }

    @Nullable
    String read(Node node) {
        return node.cache.get(KEY, this::load);
    }

    Map<Object, String> readAll(Node node, List<Integer> keys) {
        return node.cache.getAll(keys, missing -> missing.stream().collect(Collectors.toMap(key -> key, this::load)));
    }

    /** Changes the row to "new" and evicts it. */
    void update(Node writer) {
        rows.put(KEY, "new");
        writer.cache.evict(KEY);
    }

    void awaitValue(String expected, Node... readers) {
        for (Node reader : readers) {
            eventually().untilAsserted(() -> assertThat(read(reader)).isEqualTo(expected));
        }
    }

    static List<Integer> keys(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    static Miss<String> miss(Node node) {
        return (Miss<String>) node.cache.lookup(KEY);
    }

    static String failingLoader(Object key) {
        throw new IllegalStateException("the database is down");
    }

    /** A load of the key that has begun, and that the test finishes. */
    static final class SlowLoad {

        private final CompletableFuture<String> loaded = new CompletableFuture<>();
        private final CompletableFuture<@Nullable String> result;

        SlowLoad(Node node) {
            AtomicBoolean began = new AtomicBoolean();
            result = node.cache.getAsync(KEY, key -> {
                began.set(true);
                return loaded;
            });
            eventually().untilTrue(began);
        }

        /** Returns the value that the caller receives. */
        @Nullable
        String finish(String value) {
            loaded.complete(value);
            eventually().until(result::isDone);
            return result.join();
        }
    }
}
