package io.distsync.cache;

import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.prerequisite.Prerequisite.SHARED_CACHE_LEVEL;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.cache.CacheLookup.Miss;
import io.distsync.cache.CacheNodes.Node;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.prerequisite.Needs;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Lost feeds, lost connections and failing stores. */
abstract class OutageCases extends CacheTestCase {

    @Test
    @DisplayName("N3: a node that missed a few invalidations drops them and keeps most other entries")
    @Needs(CONNECTION)
    void fewMissedInvalidations() {
        assertThat(entriesLeftAfterMissing(2, 200)).isBetween(180L, 198L);
    }

    @Test
    @DisplayName("N3: a node that missed very many invalidations drops them all")
    @Needs(CONNECTION)
    void manyMissedInvalidations() {
        assertThat(entriesLeftAfterMissing(1_500, 1_500)).isZero();
    }

    private long entriesLeftAfterMissing(int missed, int cached) {
        Node writer = node();
        Node reader = node();
        readAll(reader, keys(cached));
        reader.cut();
        keys(missed).forEach(key -> rows.put(key, "new"));
        writer.cache.evictAll(keys(missed));

        reader.heal();

        long left = reader.cache.statistics().size();
        assertThat(readAll(reader, keys(missed))).isEqualTo(rows);
        return left;
    }

    @Test
    @DisplayName("N4: without its feed, a cache bypasses memory, serves stale values for a limited time, or fails")
    @Needs(SHARED_CACHE_LEVEL)
    void feedLossPolicies() {
        Node bypassing = node();
        Node serving = node(OPTIONS.withFeedLossPolicy(FeedLossPolicy.SERVE_STALE));
        Node failing = node(OPTIONS.withFeedLossPolicy(FeedLossPolicy.FAIL));
        awaitValue("old", bypassing, serving, failing);
        List.of(bypassing, serving, failing).forEach(Node::cutFeed);

        failing.cache.put(KEY, "new");

        assertThat(read(bypassing)).isEqualTo("new");
        assertThatThrownBy(() -> read(failing)).isInstanceOf(BackendUnavailableException.class);
        assertThat(read(serving)).isEqualTo("old");
        serving.advance(LONG);
        assertThat(read(serving)).isEqualTo("new");
    }

    @Test
    @DisplayName("N4: without its feed, a read after a write does not receive the result of an earlier load")
    @Needs(SHARED_CACHE_LEVEL)
    void joiningCallerSeesTheWrite() {
        Node reader = node();
        reader.cutFeed();
        SlowLoad load = new SlowLoad(reader);
        update(node());

        CompletableFuture<@Nullable String> later =
                reader.cache.getAsync(KEY, key -> CompletableFuture.completedFuture(load(key)));
        load.finish("old");

        assertThat(later).succeedsWithin(BOUND).isEqualTo("new");
    }

    @Test
    @DisplayName("N5: without the store, memory serves each value for at most max-stale")
    @Needs(CONNECTION)
    void storeIsDown() {
        Node node = node();
        read(node);
        node.cut();

        for (List<String> change : List.of(List.of("old", "new"), List.of("new", "newer"))) {
            rows.put(KEY, change.get(1));
            assertThat(read(node)).isEqualTo(change.get(0));
            node.advance(LONG);
            assertThat(read(node)).isEqualTo(change.get(1));
        }

        node.heal();
        assertThat(read(node)).as("the store's older value does not return").isEqualTo("newer");
    }

    @Test
    @DisplayName("N8: a value that the store did not receive does not enter memory")
    @Needs(CONNECTION)
    void failedWriteIsNotCached() {
        Node node = node();
        read(node);
        node.cut();

        node.cache.put(KEY, "new");

        assertThatThrownBy(() -> node.cache.putIfAbsent(KEY, "new")).isInstanceOf(NotAppliedException.class);
        assertThat(node.cache.getIfPresent(KEY)).isNull();
        assertThat(node.cache.statistics().pendingInvalidations()).isOne();
        node.heal();
        assertThat(node.cache.getIfPresent(KEY)).isNull();
    }

    @Test
    @DisplayName("N10: the mode changes from NORMAL to L2_ONLY, to LOCAL_ONLY and back")
    @Needs(CONNECTION)
    void modesAreVisible() {
        Node node = node();
        if (nodes().hasSharedLevel()) {
            node.cutFeed();
            assertThat(node.caches.mode()).isEqualTo(CacheMode.L2_ONLY);
        }
        node.cut();
        assertThat(node.caches.mode()).isEqualTo(CacheMode.LOCAL_ONLY);
        node.heal();
        assertThat(node.caches.mode()).isEqualTo(CacheMode.NORMAL);
    }

    @Test
    @DisplayName("N14: a disconnected node delivers its evictions before it is NORMAL again")
    @Needs(CONNECTION)
    void evictionOfADisconnectedNode() {
        Node reader = node();
        Node writer = node();
        awaitValue("old", writer, reader);
        writer.cut();

        update(writer);
        assertThat(writer.cache.getIfPresent(KEY)).isNull();
        writer.heal();

        assertThat(writer.cache.statistics().pendingInvalidations()).isZero();
        awaitValue("new", reader, writer);
    }

    @Test
    @DisplayName("N15: a restart from an old snapshot revives no entry and no token")
    @Needs(SHARED_CACHE_LEVEL)
    void restartFromAnOldSnapshot() {
        CacheFixture store = nodes().sharedLevel();
        Node node = node();
        node.cache.put("evicted", "old");
        Miss<String> miss = miss(node);
        Runnable restart = store.snapshot();
        node.cache.evictAll(List.of(KEY, "evicted"));
        node.cut();

        restart.run();
        node.heal();

        assertThat(miss.fill("old")).isFalse();
        assertThat(node.cache.getIfPresent("evicted")).isNull();
    }

    @Test
    @DisplayName("N15: a node detects a message that was lost on a living connection")
    @Needs(SHARED_CACHE_LEVEL)
    void lostMessage() {
        CacheFixture store = nodes().sharedLevel();
        store.shortenHeartbeat();
        Node node = node();
        read(node);

        rows.put(KEY, "new");
        store.evictSilently(nodes().cacheName, KEY);

        awaitValue("new", node);
    }

    @Test
    @DisplayName("N16: a clear reaches a disconnected node, and the clear of a disconnected node reaches the others")
    @Needs(CONNECTION)
    void clearAndDisconnectedNodes() {
        Node connected = node();
        Node disconnected = node();
        read(disconnected);
        for (Node clearing : List.of(connected, disconnected)) {
            String value = clearing == connected ? "new" : "newer";
            disconnected.cut();
            rows.put(KEY, value);

            clearing.cache.clear();
            disconnected.heal();

            awaitValue(value, connected, disconnected);
        }
    }

    @Test
    @DisplayName("N18: a store that refuses new data still delivers evictions, puts and clears")
    @Needs(SHARED_CACHE_LEVEL)
    void fullStoreStillInvalidates() {
        CacheFixture store = nodes().sharedLevel();
        Node writer = node();
        Node reader = node();
        read(reader);
        store.exhaustMemory();

        update(writer);
        awaitValue("new", reader);
        rows.put(KEY, "newer");
        writer.cache.put(KEY, "newer");
        awaitValue("newer", reader);
        rows.put(KEY, "newest");
        writer.cache.clear();
        awaitValue("newest", reader);

        assertThat(writer.cache.statistics().storeFailures()).isOne();
    }

    @Test
    @DisplayName("N18: a store that evicts cache entries keeps its locks")
    @Needs(SHARED_CACHE_LEVEL)
    void locksSurviveAFullStore() {
        CacheFixture store = nodes().sharedLevel();
        Node node = node(OPTIONS.withMaximumSize(0));
        try (SyncLocks locks = SyncLocks.using(node.service);
                SyncLocks rival = SyncLocks.using(node().service)) {
            LockGrant grant = locks.tryLock(nodes().cacheName, BOUND).orElseThrow();
            store.evictAbove(2 << 20);

            keys(300).forEach(key -> node.cache.put(key, "x".repeat(50_000)));

            assertThat(keys(300)).anyMatch(key -> node.cache.getIfPresent(key) == null);
            assertThat(rival.tryLock(nodes().cacheName, Duration.ZERO)).isEmpty();
            grant.close();
            assertThat(rival.tryLock(nodes().cacheName, BOUND)).hasValueSatisfying(LockGrant::close);
        }
    }
}
