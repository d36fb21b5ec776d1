package io.distsync;

import static io.distsync.testsupport.prerequisite.Prerequisite.FEED_DELAY;
import static io.distsync.testsupport.prerequisite.Prerequisite.SHARED_FEED;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.internal.backend.feed.FeedObserver;
import io.distsync.internal.backend.feed.MergingListener;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the views and listeners of a node agree with each other and with the results of its writes. */
abstract class ViewConformance {

    /** A commit changes many views, so that another thread has time to read between two of them. */
    private static final List<String> KEYS =
            IntStream.range(0, 20).mapToObj(i -> "key" + i).toList();

    private static final int COMMITS = 50;
    private static final Counter OLD = Counter.of(1);
    private static final Counter NEW = Counter.of(2);

    abstract Nodes nodes();

    @Test
    @DisplayName("F53: the handles and the replica of a node never show half of a commit")
    @Needs(SHARED_FEED)
    void viewsNeverShowHalfOfACommit() {
        assumeSharedFeed();
        SyncMap<Counter> map = nodes().open().map(nodes().counters());
        SyncMap<Counter> writer = nodes().open().map(map.topic());
        List<LongSupplier> views = openViews(map);

        Together.Running<Boolean> writes = Together.start("writer", () -> {
            LongStream.rangeClosed(1, COMMITS).forEach(value -> putAll(writer, value));
            return true;
        });

        long newest = 0;
        while (newest < COMMITS && !Thread.currentThread().isInterrupted()) {
            for (LongSupplier view : views) {
                long value = view.getAsLong();
                if (value < newest) {
                    writes.result();
                    throw new AssertionError("a view shows commit " + value + " after another has shown " + newest);
                }
                newest = value;
            }
        }
        writes.result();
    }

    @Test
    @DisplayName("F56: a map listener finds each change in the handle of its entry")
    @Needs(SHARED_FEED)
    @Representative
    void listenerFindsEachChangeInTheHandles() throws InterruptedException {
        assumeSharedFeed();
        SyncMap<Counter> map = nodes().open().map(nodes().counters());
        SyncMap<Counter> writer = nodes().open().map(map.topic());
        List<LongSupplier> views = openViews(map);
        BlockingQueue<Long> oldest = new LinkedBlockingQueue<>();
        map.replica()
                .onChange(changes -> oldest.add(
                        views.stream().mapToLong(LongSupplier::getAsLong).min().orElseThrow()));

        for (long value = 1; value <= COMMITS; value++) {
            putAll(writer, value);

            assertThat(oldest.poll(BOUND.toSeconds(), TimeUnit.SECONDS))
                    .as("oldest value in a view")
                    .isEqualTo(value);
        }
    }

    /** A shared feed reports the phase of a subscription before its snapshot. */
    private void assumeSharedFeed() {
        CompletableFuture<Boolean> signals = new CompletableFuture<>();
        Subscription probe = nodes().open()
                .backend()
                .follow(nodes().newName(), Version.ABSENT, Scope.entries(), new MergingListener() {
                    @Override
                    public FeedObserver observer() {
                        return position -> {};
                    }

                    @Override
                    public void onPhase(Phase phase) {
                        signals.complete(true);
                    }

                    @Override
                    public void onSnapshot(Page page) {
                        signals.complete(false);
                    }

                    @Override
                    public void onChanges(List<Change> changes) {}

                    @Override
                    public void onReset(Version from, Version to) {}

                    @Override
                    public void onState(FeedState state) {}
                });
        try (probe) {
            assumeTrue(Nodes.join(signals), "the backend hides the signals of its feed");
        }
    }

    private static List<LongSupplier> openViews(SyncMap<Counter> map) {
        MapReplica<Counter> replica = Nodes.join(map.replicaAsync());
        List<LongSupplier> views = new ArrayList<>();
        for (String key : KEYS) {
            DistributedSync<Counter> handle = Nodes.join(map.syncAsync(key));
            views.add(() -> handle.get().value());
            views.add(() ->
                    replica.get(key).map(Versioned::value).orElse(Counter.ZERO).value());
        }
        return views;
    }

    private static void putAll(SyncMap<Counter> map, long value) {
        map.commit(commit -> KEYS.forEach(key -> commit.put(key, Counter.of(value))));
    }

    static Stream<Named<Consumer<SyncMap<Counter>>>> writesThatFindNoEntry() {
        return Stream.of(
                Named.of("remove", map -> map.remove("a")),
                Named.of("compareAndSet", map -> map.compareAndSet("a", shownVersion(map), NEW)),
                Named.of("updateIfPresent", map -> map.updateIfPresent("a", value -> NEW)),
                Named.of("compute", map -> map.compute("a", same -> same)),
                Named.of("commit of a delete", map -> map.commit(commit -> commit.delete("a"))),
                Named.of(
                        "failed check",
                        map -> map.commit(commit -> commit.expectExists("a").put("b", NEW))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("writesThatFindNoEntry")
    @DisplayName("F54: the views lose an entry that a write without effect has found absent")
    @Needs(FEED_DELAY)
    void viewsLoseAnEntryThatAWriteFoundAbsent(Consumer<SyncMap<Counter>> write) {
        assertViewsShowResult(other -> other.remove("a"), write);
    }

    static Stream<Named<Consumer<SyncMap<Counter>>>> writesThatFindANewerEntry() {
        return Stream.of(
                Named.of("compareAndSet", map -> map.compareAndSet("a", shownVersion(map), OLD)),
                Named.of("putIfAbsent", map -> map.putIfAbsent("a", OLD)),
                Named.of("update", map -> map.update("a", same -> same)),
                Named.of("compute", map -> map.compute("a", same -> same)),
                Named.of(
                        "failed check",
                        map -> map.commit(commit -> commit.expectAbsent("a").put("b", NEW))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("writesThatFindANewerEntry")
    @DisplayName("F54: the views show the entry that a write without effect has found")
    @Needs(FEED_DELAY)
    void viewsShowTheEntryThatAWriteFound(Consumer<SyncMap<Counter>> write) {
        assertViewsShowResult(other -> other.put("a", NEW), write);
    }

    private static Version shownVersion(SyncMap<Counter> map) {
        return map.sync("a").versioned().version();
    }

    private void assertViewsShowResult(Consumer<SyncMap<Counter>> unseenWrite, Consumer<SyncMap<Counter>> ownWrite) {
        SyncService node = nodes().open();
        SyncMap<Counter> map = node.map(nodes().counters());
        SyncMap<Counter> other = nodes().open().map(map.topic());
        other.put("a", OLD);
        MapReplica<Counter> replica = Nodes.join(map.replicaAsync());
        DistributedSync<Counter> handle = Nodes.join(map.syncAsync("a"));
        nodes().holdFeeds(node);
        unseenWrite.accept(other);
        Optional<Versioned<Counter>> stored = other.get("a");

        ownWrite.accept(map);

        assertThat(replica.get("a")).as("replica").isEqualTo(stored);
        assertThat(replica.entries().values())
                .containsExactlyElementsOf(stored.stream().toList())
                .hasSize(replica.size());
        assertThat(Optional.of(handle.versioned()).filter(Versioned::present))
                .as("handle")
                .isEqualTo(stored);
    }

    @Test
    @DisplayName("F55: a listener begins at the node's own write, although the feed lags")
    @Needs(FEED_DELAY)
    void listenerBeginsAtTheOwnWrite() {
        SyncService node = nodes().open();
        Topic<String> topic = Topic.of(nodes().newName(), String.class);
        nodes().rival(topic, "done");
        DistributedSync<String> job = Nodes.join(node.syncAsync(topic));
        Recorder<String> listener = new Recorder<>();
        nodes().holdFeeds(node);

        job.put("running");
        job.onChange(Delivery.EVERY, listener);
        job.put("failed");
        nodes().releaseFeeds(node);

        eventually().untilAsserted(() -> assertThat(listener.values()).containsExactly("running", "failed"));
    }
}
