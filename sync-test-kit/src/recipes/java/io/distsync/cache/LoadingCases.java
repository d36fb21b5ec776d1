package io.distsync.cache;

import static io.distsync.testsupport.prerequisite.Prerequisite.SHARED_CACHE_LEVEL;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.Together;
import io.distsync.cache.CacheLookup.Hit;
import io.distsync.cache.CacheLookup.Miss;
import io.distsync.cache.CacheNodes.Node;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.NotAppliedException;
import io.distsync.testsupport.prerequisite.Needs;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Loaders that are concurrent, slow or failing. */
abstract class LoadingCases extends CacheTestCase {

    @Test
    @DisplayName("N5: a loader runs on the calling thread, and its exception is not cached")
    void loaderFailureIsNotCached() {
        Node node = node();

        assertThatThrownBy(() -> node.cache.get(KEY, CacheTestCase::failingLoader))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("the database is down");

        assertThat(node.cache.get(KEY, key -> Thread.currentThread().getName()))
                .isEqualTo(Thread.currentThread().getName());
        assertThat(node.cache.statistics().loadFailures()).isOne();
    }

    @Test
    @DisplayName("N5: a null value is cached until the row is created")
    void nullIsCachedUntilTheRowExists() {
        Node reader = node();
        assertThat(reader.cache.get(KEY, key -> null)).isNull();
        assertThat(read(reader)).isNull();
        assertThat(reader.cache.getEntry(KEY)).isNotNull();

        update(node());

        awaitValue("new", reader);
    }

    @Test
    @DisplayName("N5: a null value has its own time to live")
    void nullHasItsOwnTimeToLive() {
        Node node = node(OPTIONS.withNegativeTimeToLive(SHORT));
        node.cache.put("present", "value");
        node.cache.put(KEY, null);

        awaitValue("old", node);
        assertThat(node.cache.getIfPresent("present")).isEqualTo("value");
    }

    @Test
    @DisplayName("N5: an expired value replaces a failed load, but an invalidated value does not")
    void expiredValueReplacesAFailure() {
        Node node = withExpiredValue(OPTIONS);

        assertThat(node.cache.get(KEY, CacheTestCase::failingLoader)).isEqualTo("old");
        assertThat(node.cache.statistics().staleHits()).isOne();

        update(node);
        assertThatThrownBy(() -> node.cache.get(KEY, CacheTestCase::failingLoader))
                .hasMessage("the database is down");
    }

    @Test
    @DisplayName("N5: after the soft timeout, the caller receives the expired value and the load continues")
    void softTimeout() {
        Node node = withExpiredValue(OPTIONS.withSoftTimeout(SHORT));
        CompletableFuture<String> slow = new CompletableFuture<>();

        assertThat(node.cache.get(KEY, key -> slow.join())).isEqualTo("old");

        slow.complete("new");
        eventually().until(() -> "new".equals(node.cache.get(KEY, CacheTestCase::failingLoader)));
    }

    private Node withExpiredValue(CacheOptions options) {
        Node node = node(options.withTimeToLive(SHORT).withStaleIfError(LONG));
        read(node);
        eventually().until(() -> node.cache.getIfPresent(KEY) == null);
        return node;
    }

    @Test
    @DisplayName("N5: after the hard timeout, the call fails and the hanging loader no longer blocks its key")
    void hardTimeout() {
        Node node = node(OPTIONS.withHardTimeout(SHORT).withLoadWait(SHORT));
        CompletableFuture<String> hanging = new CompletableFuture<>();

        assertThatThrownBy(() -> node.cache.get(KEY, key -> hanging.join()))
                .isInstanceOf(DeadlineExceededException.class);

        eventually().ignoreException(DeadlineExceededException.class).until(() -> "old".equals(read(node)));
        hanging.complete("late");
    }

    @Test
    @DisplayName("N5: a refresh replaces a value before its expiry, without a miss")
    void refreshAhead() {
        Node node = node(OPTIONS.withJitter(0).withRefreshAhead(1e-7));
        read(node);
        rows.put(KEY, "new");
        node.advance(SHORT);
        node.advance(SHORT); // the clock of the store has now passed the 9 ms too

        awaitValue("new", node);
        assertThat(node.cache.statistics().misses()).isOne();
    }

    @Test
    @DisplayName("N6: one hundred threads of a node share one load")
    void threadsShareOneLoad() {
        Node node = node();

        missTogether(100, thread -> node);
    }

    @Test
    @DisplayName("N6: ten nodes share one load")
    @Needs(SHARED_CACHE_LEVEL)
    void nodesShareOneLoad() {
        List<Node> ten = Stream.generate(this::node).limit(10).toList();

        missTogether(10, ten::get);
    }

    private void missTogether(int threads, IntFunction<Node> nodeOfThread) {
        AtomicInteger calling = new AtomicInteger();
        Together.run(threads, thread -> {
            calling.incrementAndGet();
            String value = nodeOfThread.apply(thread).cache.get(KEY, key -> {
                eventually().pollDelay(SHORT).until(() -> calling.get() == threads);
                return load(key);
            });
            assertThat(value).isEqualTo("old");
        });
        assertThat(loads).hasValue(1);
    }

    @Test
    @DisplayName("N6: a lookup waits for the fill of an earlier miss")
    void lookupsWaitForTheFill() {
        Node node = node();
        Miss<String> first = miss(node);
        CompletableFuture<CacheLookup<String>> second = node.cache.lookupAsync(KEY);
        assertThat(node.cache.lookupNow(KEY)).isInstanceOf(Miss.class);

        first.fill("old");

        assertThat(second).succeedsWithin(BOUND).isInstanceOf(Hit.class);
    }

    @Test
    @DisplayName("N6: an abandoned miss ends the wait of other lookups")
    void abandonedMissEndsTheWait() {
        Node node = node();
        Miss<String> first = miss(node);
        CompletableFuture<CacheLookup<String>> second = node.cache.lookupAsync(KEY);

        first.abandon();

        assertThat(second).succeedsWithin(BOUND).isInstanceOf(Miss.class);
    }

    @Test
    @DisplayName("N6: an interrupted caller stops waiting and does not affect the load")
    void interruptedWaiterLeavesTheLoad() {
        Node node = node();
        SlowLoad load = new SlowLoad(node);

        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> read(node)).isInstanceOf(NotAppliedException.class);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(load.finish("loaded")).isEqualTo("loaded");
    }

    @Test
    @DisplayName("N6: a loader that loads its own key fails instead of waiting for itself")
    void recursionFails() {
        Node node = node();

        assertThatThrownBy(() -> node.cache.get(KEY, key -> read(node))).hasMessageContaining("loads its own key");
    }

    @Test
    @DisplayName("N17: a load that outlasts the wait of other callers is stored under constant traffic")
    void longLoadIsStored() {
        Node node = node(OPTIONS.withLoadWait(SHORT));
        Miss<String> slow = miss(node);
        List<Miss<String>> later = Stream.generate(() -> miss(node)).limit(20).toList();

        assertThat(slow.fill("first")).isTrue();

        assertThat(later).noneMatch(miss -> miss.fill("later"));
        assertThat(read(node)).isEqualTo("first");
    }
}
