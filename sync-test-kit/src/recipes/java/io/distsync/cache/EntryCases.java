package io.distsync.cache;

import static io.distsync.testsupport.prerequisite.Prerequisite.SHARED_CACHE_LEVEL;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.Together;
import io.distsync.cache.CacheLookup.Hit;
import io.distsync.cache.CacheNodes.Node;
import io.distsync.error.ServiceClosedException;
import io.distsync.testsupport.prerequisite.Needs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Keys, values, limits and the life cycle. */
abstract class EntryCases extends CacheTestCase {

    record Composite(String tenant, List<Object> parts) {}

    @Test
    @DisplayName("N7: jitter spreads expiries within its bounds")
    void jitterStaysWithinItsBounds() {
        Node node = node(OPTIONS.withTimeToLive(Duration.ofHours(100)).withJitter(0.2));
        readAll(node, keys(100));

        assertThat(memoryHitsAfter(node, 79, 0)).isEqualTo(50);
        assertThat(memoryHitsAfter(node, 11, 0)).isBetween(1L, 49L);
        assertThat(memoryHitsAfter(node, 10, 50)).isZero();
    }

    private static long memoryHitsAfter(Node node, int hours, int firstKey) {
        node.advance(Duration.ofHours(hours));
        long before = node.cache.statistics().memoryHits();
        keys(50).forEach(key -> node.cache.getIfPresent(firstKey + key));
        return node.cache.statistics().memoryHits() - before;
    }

    @Test
    @DisplayName("N7: memory keeps an entry for the time that it has left in the store")
    @Needs(SHARED_CACHE_LEVEL)
    void memoryKeepsTheRemainingTime() {
        Node reader = node();
        read(node(OPTIONS.withTimeToLive(LONG)));

        read(reader);
        read(reader);
        reader.advance(LONG);
        read(reader);

        assertThat(reader.cache.statistics())
                .returns(1L, CacheStatistics::memoryHits)
                .returns(2L, CacheStatistics::storeHits)
                .returns(0L, CacheStatistics::misses);
    }

    @Test
    @DisplayName("N27: a value that cannot be decoded is a counted miss, and a node without a memory level replaces it")
    @Needs(SHARED_CACHE_LEVEL)
    void undecodableValueIsAMiss() {
        String name = nodes().cacheName + "2";
        node().caches.cache(name, String.class, OPTIONS).put(KEY, "no number");
        SyncCache<String, Integer> numbers = node().caches.cache(name, Integer.class, OPTIONS.withMaximumSize(0));

        assertThat(numbers.getIfPresent(KEY)).isNull();
        assertThat(numbers.statistics().undecodable()).isOne();
        assertThat(numbers.get(KEY, key -> 42)).isEqualTo(42);
        assertThat(numbers.getIfPresent(KEY)).isEqualTo(42);
    }

    @Test
    @DisplayName("N19: keys and names of any form are distinct, and are invalidated on other nodes")
    void anyKeyAndName() {
        String name = nodes().cacheName + " {a}#\n\u00fc";
        SyncCache<Object, String> reader = node().caches.cache(name, String.class, OPTIONS);
        SyncCache<Object, String> writer = node().caches.cache(name, String.class, OPTIONS);
        List<Object> keys = List.of(
                "",
                "1",
                1,
                1L,
                "{a}",
                "a#b",
                "a\nb",
                "\ud83d\ude00",
                "x".repeat(5_000),
                new Composite("a", List.of(1, "b")));

        assertThat(keys)
                .allSatisfy(key -> assertThat(reader.get(key, same -> "value " + keys.indexOf(key)))
                        .isEqualTo("value " + keys.indexOf(key)));
        writer.evictAll(keys);

        eventually().until(() -> keys.stream().allMatch(key -> reader.getIfPresent(key) == null));
    }

    @Test
    @DisplayName("N19: a bulk read loads only the missing keys, in one call")
    void bulkLoad() {
        Node node = node();
        node.cache.put(2, "cached");
        List<Set<Object>> calls = new ArrayList<>();

        for (int i = 0; i < 2; i++) {
            Map<Object, String> values = node.cache.getAll(List.of(3, 2, 1, 3), missing -> {
                calls.add(Set.copyOf(missing));
                return Map.of(3, "loaded");
            });
            assertThat(values).containsExactly(Map.entry(3, "loaded"), Map.entry(2, "cached"));
        }

        assertThat(calls).containsExactly(Set.of(1, 3));
    }

    @Test
    @DisplayName("N19: of concurrent calls of putIfAbsent, one stores its value and the others receive it")
    void putIfAbsentHasOneWinner() {
        Node first = node();
        List<Node> callers = List.of(first, nodes().hasSharedLevel() ? node() : first);
        List<@Nullable String> seen = new CopyOnWriteArrayList<>();

        Together.run(8, thread -> {
            Hit<String> existing = callers.get(thread % 2).cache.putIfAbsent(KEY, "from " + thread);
            seen.add(existing == null ? "stored" : existing.value());
        });

        assertThat(seen).containsOnlyOnce("stored").containsOnly("stored", read(first));
    }

    @Test
    @DisplayName("N20: a value above the size limit stays in memory, where invalidations reach it")
    @Needs(SHARED_CACHE_LEVEL)
    void oversizedValueStaysInMemory() {
        Node writer = node(OPTIONS.withMaxValueBytes(10));
        Node other = node();
        read(other);

        writer.cache.put(KEY, "more than ten bytes");

        assertThat(read(writer)).isEqualTo("more than ten bytes");
        assertThat(writer.cache.statistics().unshared()).isOne();
        eventually().until(() -> other.cache.getIfPresent(KEY) == null);
        update(other);
        awaitValue("new", writer);
    }

    @Test
    @DisplayName("N20: memory holds at most the maximum size")
    void memoryIsBounded() {
        Node node = node(OPTIONS.withMaximumSize(10));

        assertThat(readAll(node, keys(100))).hasSize(100);

        assertThat(node.cache.statistics().size()).isEqualTo(10);
        assertThat(node.cache.statistics().evictions()).isEqualTo(90);
    }

    @Test
    @DisplayName("N20: closing delivers started writes, ends waiting calls and rejects new calls")
    void closeEndsCalls() {
        Node closing = node();
        Node other = node();
        other.cache.get(1, this::load);
        closing.cache.put(2, "cached");
        miss(closing);
        CompletableFuture<CacheLookup<String>> waiting = closing.cache.lookupAsync(KEY);
        var unused = closing.cache.evictAsync(1);

        closing.caches.close();

        eventually().until(waiting::isDone);
        eventually().until(() -> other.cache.getIfPresent(1) == null);
        assertThatThrownBy(() -> closing.cache.getIfPresent(2)).isInstanceOf(ServiceClosedException.class);
        assertThatThrownBy(() -> closing.caches.cache("new", String.class)).isInstanceOf(ServiceClosedException.class);
    }
}
