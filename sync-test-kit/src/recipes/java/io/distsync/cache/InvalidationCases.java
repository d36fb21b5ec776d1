package io.distsync.cache;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Together;
import io.distsync.cache.CacheLookup.Miss;
import io.distsync.cache.CacheNodes.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Writes, and their races with loads. */
abstract class InvalidationCases extends CacheTestCase {

    @Test
    @DisplayName("N1: an eviction and a put replace the value on all nodes")
    void writesReachAllNodes() {
        Node writer = node();
        Node reader = node();
        awaitValue("old", writer, reader);

        update(writer);
        assertThat(read(writer)).isEqualTo("new");
        awaitValue("new", reader);

        rows.put(KEY, "newer");
        writer.cache.put(KEY, "newer");
        assertThat(writer.cache.getIfPresent(KEY)).isEqualTo("newer");
        awaitValue("newer", reader);
    }

    @Test
    @DisplayName("N1: a load that an eviction overtakes is not stored")
    void overtakenLoadIsNotStored() {
        Node reader = node();
        Node writer = node();
        SlowLoad load = new SlowLoad(reader);

        update(writer);
        load.finish("old");

        awaitValue("new", reader, writer);
    }

    @Test
    @DisplayName("N1: a fill does not replace a later put")
    void overtakenFillKeepsThePut() {
        Node node = node();
        Miss<String> miss = miss(node);

        node.cache.put(KEY, "new");

        assertThat(miss.fill("old")).isFalse();
        assertThat(read(node)).isEqualTo("new");
        assertThat(node.cache.statistics().rejectedFills()).isOne();
    }

    @Test
    @DisplayName("N1: after an overtaken load has returned a value, a concurrent load cannot store an older one")
    void readsDoNotGoBackwards() {
        Node node = node();
        SlowLoad overtaken = new SlowLoad(node);
        update(node);
        SlowLoad current = new SlowLoad(node);
        rows.put(KEY, "newer"); // the eviction for this change is still to come

        assertThat(overtaken.finish("newer")).isEqualTo("newer");
        current.finish("new");

        assertThat(read(node)).isEqualTo("newer");
    }

    @Test
    @DisplayName("N1: a concurrent load cannot store an older value than an overtaken lookup or bulk read has used")
    void lookupsAndBulkReadsDoNotGoBackwards() {
        Node node = node();
        List<Miss<String>> concurrent = new ArrayList<>();
        node.cache.getAll(List.of(KEY), missing -> {
            update(node);
            concurrent.add(miss(node));
            return Map.of(KEY, "newer");
        });
        assertThat(concurrent.get(0).fill("new")).isFalse();

        Miss<String> overtaken = miss(node);
        update(node);
        Miss<String> current = miss(node);
        overtaken.fillOrEvictAsync("newer").join();
        assertThat(current.fill("new")).isFalse();
    }

    @Test
    @DisplayName("N1: a put after a miss reaches all nodes, and expires soon if it was overtaken")
    void putAfterAMiss() {
        Node writer = node(OPTIONS.withSettlingTimeToLive(SHORT));
        Node reader = node(OPTIONS.withMaxValueBytes(1)); // keeps its value out of the store
        read(reader);
        Miss<String> miss = miss(writer);

        rows.put(KEY, "new");
        miss.putAsync("new").join();
        assertThat(writer.cache.getIfPresent(KEY)).isEqualTo("new");
        awaitValue("new", reader);

        miss.putAsync("outdated").join();
        eventually().until(() -> writer.cache.getIfPresent(KEY) == null);
    }

    @Test
    @DisplayName("N2: an invalidation that precedes the entry rejects only earlier lookups")
    void invalidationBeforeTheEntry() {
        Node node = node();
        Miss<String> early = miss(node);
        node.cache.evict(KEY);
        Miss<String> late = miss(node);

        assertThat(early.fill("old")).isFalse();
        assertThat(late.fill("new")).isTrue();
        assertThat(node.cache.getIfPresent(KEY)).isEqualTo("new");
    }

    @Test
    @DisplayName("N7: a read after an eviction does not wait for an earlier load")
    void readAfterEvictionStartsItsOwnLoad() {
        Node node = node();
        SlowLoad load = new SlowLoad(node);

        update(node);

        assertThat(read(node)).isEqualTo("new");
        assertThat(load.finish("old")).isEqualTo("new");
        assertThat(read(node)).isEqualTo("new");
    }

    @Test
    @DisplayName("N11: a key that is evicted constantly is loaded once per reload interval after a burst")
    void hotKeyIsPaced() {
        Node node = node(OPTIONS.withSettlingTime(LONG).withReloadInterval(LONG));
        for (int i = 0; i < 20; i++) {
            update(node);
            read(node);
        }

        List<CompletableFuture<@Nullable String>> reads = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            update(node);
            reads.add(node.cache.getAsync(KEY, key -> CompletableFuture.completedFuture(load(key))));
        }

        assertThat(loads).hasValue(20);
        assertThat(reads).noneMatch(CompletableFuture::isDone);
        node.advance(LONG);
        update(node);
        assertThat(read(node)).isEqualTo("new");
    }

    @Test
    @DisplayName("N23: after concurrent puts, no two nodes have different values")
    void concurrentPutsConverge() {
        List<Node> writers = List.of(node(), node());

        Together.run(
                2, writer -> keys(50).forEach(key -> writers.get(writer).cache.put(key, "from " + writer)));

        eventually()
                .untilAsserted(() -> assertThat(keys(50))
                        .allSatisfy(key -> assertThat(writers.stream()
                                        .map(node -> node.cache.getIfPresent(key))
                                        .filter(Objects::nonNull)
                                        .distinct())
                                .hasSizeLessThan(2)));
    }

    @Test
    @DisplayName("N13: each value that is loaded during the settling time of an eviction or clear expires soon")
    void oldSnapshotsExpireSoon() {
        Node node = node(OPTIONS.withSettlingTime(LONG).withSettlingTimeToLive(SHORT));

        node.cache.evict(KEY);
        assertLoadsExpire(node, KEY);
        node.cache.clear();
        assertLoadsExpire(node, "another key");
    }

    private static void assertLoadsExpire(Node node, String key) {
        for (int i = 0; i < 2; i++) {
            assertThat(node.cache.get(key, same -> "from an old snapshot")).isNotNull();
            eventually().until(() -> node.cache.getIfPresent(key) == null);
        }
    }

    @Test
    @DisplayName("N16: a clear removes the entries and loads of its cache on all nodes, and of no other cache")
    void clearDuringLoads() {
        Node reader = node();
        Node writer = node();
        SyncCache<String, String> other = reader.caches.cache(nodes().cacheName + "2", String.class, OPTIONS);
        other.put(KEY, "kept");
        readAll(reader, keys(100));
        SlowLoad load = new SlowLoad(reader);

        rows.put(KEY, "new");
        writer.cache.clear();
        load.finish("old");

        eventually().until(() -> reader.cache.statistics().size() == 0);
        assertThat(keys(100)).allMatch(key -> reader.cache.getIfPresent(key) == null);
        awaitValue("new", reader, writer);
        assertThat(other.getIfPresent(KEY)).isEqualTo("kept");
    }
}
