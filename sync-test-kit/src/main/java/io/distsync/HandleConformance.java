package io.distsync;

import static io.distsync.Nodes.awaitCurrent;
import static io.distsync.Nodes.join;
import static io.distsync.Nodes.withoutWaitingForTheLoad;
import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.prerequisite.Prerequisite.FEED_DELAY;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Subscription;
import io.distsync.error.ServiceClosedException;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests the state and the version that a handle exposes, including read-your-writes consistency. */
abstract class HandleConformance {

    /** The test fails before a call with this timeout returns by itself. */
    private static final Duration BEYOND_BOUND = BOUND.multipliedBy(2);

    abstract Nodes nodes();

    @Test
    @DisplayName("API: a handle on an absent state holds the initial value, marked absent, with Version.ABSENT")
    void absentStateYieldsTheInitialValue() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            assertThat(handle.get()).isEqualTo(Counter.ZERO);
            assertThat(handle.versioned()).isEqualTo(new Versioned<>(Counter.ZERO, Version.ABSENT, false));
            assertThat(handle.topic().name()).isEqualTo(topic.name());
        }
    }

    @Test
    @DisplayName("API: without an initial value, a handle on an absent state holds null")
    void absentStateWithoutInitialValueYieldsNull() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().uninitialised();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            assertThat(handle.get()).isNull();
            assertThat(handle.versioned().present()).isFalse();
            Versioned<Counter> written = node.send(topic, Counter.of(1));
            assertThat(handle.versioned()).isEqualTo(written);
            node.delete(topic);
            assertThat(handle.get()).isNull();
        }
    }

    @Test
    @DisplayName("API: a handle reflects the writes of other nodes")
    @Representative
    void reflectsWritesOfOtherNodes() {
        SyncService writer = nodes().open();
        SyncService reader = nodes().open();
        Topic<Counter> topic = nodes().counters();
        writer.send(topic, Counter.of(1));
        try (DistributedSync<Counter> handle = reader.sync(topic)) {
            eventually().untilAsserted(() -> assertThat(handle.get()).isEqualTo(Counter.of(1)));
            awaitCurrent(handle);
            Versioned<Counter> second = writer.send(topic, Counter.of(2));
            eventually().untilAsserted(() -> assertThat(handle.versioned()).isEqualTo(second));
            writer.delete(topic);
            Version deletion = nodes().head(topic);
            eventually()
                    .untilAsserted(() ->
                            assertThat(handle.versioned()).isEqualTo(new Versioned<>(Counter.ZERO, deletion, false)));
        }
    }

    @Test
    @DisplayName("API: every handle of a node reflects the node's write as soon as the call returns")
    @Representative
    void readsItsOwnWrites() {
        SyncService node = nodes().open();
        SyncService other = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (DistributedSync<Counter> one = node.sync(topic);
                DistributedSync<Counter> two = node.sync(topic)) {
            for (int i = 0; i < 50; i++) {
                other.optimisticUpdate(topic, state -> state.plus(1));
                Versioned<Counter> updated = node.optimisticUpdate(topic, state -> state.plus(1));
                for (DistributedSync<Counter> handle : List.of(one, two)) {
                    assertThat(handle.versioned().version().compareTo(updated.version()))
                            .isNotNegative();
                    assertThat(handle.get().value())
                            .isGreaterThanOrEqualTo(updated.value().value());
                }
                Versioned<Counter> sent = node.send(topic, updated.value());
                assertThat(one.versioned()).isEqualTo(sent);
                CasResult<Counter> compared = node.compareAndSet(topic, sent.version(), updated.value());
                assertThat(two.versioned()).isEqualTo(compared.current());
            }
            node.delete(topic);
            assertThat(one.versioned().present()).isFalse();
            assertThat(two.get()).isEqualTo(Counter.ZERO);
        }
    }

    @Test
    @DisplayName("API: a handle opened after a write reflects the write immediately")
    void handleOpenedAfterAWriteShowsIt() {
        SyncService node = nodes().open();
        for (int i = 0; i < 20; i++) {
            Topic<Counter> topic = nodes().counters();
            Versioned<Counter> written = node.optimisticUpdate(topic, state -> state.plus(1));
            try (DistributedSync<Counter> handle = node.sync(topic)) {
                assertThat(handle.versioned()).isEqualTo(written);
            }
            node.delete(topic);
            try (DistributedSync<Counter> handle = node.sync(topic)) {
                assertThat(handle.versioned().present()).isFalse();
            }
        }
    }

    @Test
    @DisplayName("API: a node reads its own writes even while the feed lags behind")
    @Needs(FEED_DELAY)
    void readsItsOwnWritesWhileTheFeedLags() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        node.send(topic, Counter.of(1));
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> listener = new Recorder<>();
            handle.onChange(Delivery.EVERY, listener);
            eventually().untilAsserted(() -> assertThat(listener.changes()).hasSize(1));
            nodes().holdFeeds(node);
            for (int i = 2; i <= 20; i++) {
                Versioned<Counter> updated = node.optimisticUpdate(topic, state -> state.plus(1));
                assertThat(handle.versioned()).isEqualTo(updated);
            }
            nodes().rival(topic, Counter.of(100));
            Versioned<Counter> afterRival = node.optimisticUpdate(topic, state -> state.plus(1));
            assertThat(afterRival.value()).isEqualTo(Counter.of(101));
            assertThat(handle.get()).isEqualTo(Counter.of(101));
            nodes().releaseFeeds(node);
            eventually()
                    .untilAsserted(() -> assertThat(listener.changes()).last().isEqualTo(afterRival));
            assertThat(handle.versioned()).isEqualTo(afterRival);
            assertThat(listener.resets()).isEmpty();
            assertThat(listener.changes())
                    .as("every change, including the write of the other node")
                    .extracting(change -> change.version().revision())
                    .containsExactlyElementsOf(
                            LongStream.rangeClosed(1, 22).boxed().toList());
        }
    }

    @Test
    @DisplayName("API: concurrent threads each see their own write in a shared handle")
    void readYourWritesUnderContention() {
        SyncService node = nodes().open();
        SyncService other = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            Together.run(4, thread -> {
                SyncService threadNode = thread == 3 ? other : node;
                for (int i = 0; i < 50; i++) {
                    Versioned<Counter> written = threadNode.optimisticUpdate(topic, state -> state.plus(1));
                    if (threadNode == node) {
                        assertThat(handle.versioned().version().compareTo(written.version()))
                                .isNotNegative();
                    }
                }
            });
            eventually().untilAsserted(() -> assertThat(handle.get()).isEqualTo(Counter.of(200)));
        }
    }

    @Test
    @DisplayName("API: changed() returns true once for all changes since its previous call")
    void changedReportsOnce() throws InterruptedException {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        node.send(topic, Counter.of(1));
        try (DistributedSync<Counter> handle = join(node.syncAsync(topic))) {
            assertThat(handle.changed(Duration.ZERO)).isFalse();
            assertThat(handle.changed(Duration.ofMillis(1))).isFalse();
            node.send(topic, Counter.of(2));
            node.send(topic, Counter.of(3));
            assertThat(handle.changed(BOUND)).isTrue();
            assertThat(handle.get()).isEqualTo(Counter.of(3));
            assertThat(handle.changed(Duration.ZERO)).isFalse();
            node.delete(topic);
            assertThat(handle.changed(BOUND)).as("a delete is a change").isTrue();
            assertThat(handle.changed(Duration.ZERO)).isFalse();
        }
    }

    @Test
    @DisplayName("API: changed() tracks each handle separately, starting when the handle is opened")
    void changedCountsPerHandle() throws InterruptedException {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (DistributedSync<Counter> early = join(node.syncAsync(topic))) {
            node.send(topic, Counter.of(1));
            try (DistributedSync<Counter> late = node.sync(topic)) {
                assertThat(late.changed(Duration.ZERO)).isFalse();
                assertThat(early.changed(Duration.ZERO)).isTrue();
                node.send(topic, Counter.of(2));
                assertThat(late.changed(Duration.ZERO)).isTrue();
                assertThat(early.changed(Duration.ZERO)).isTrue();
            }
        }
    }

    @Test
    @DisplayName("API: changed() waits until another node writes")
    void changedWaits() {
        SyncService node = nodes().open();
        SyncService other = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (DistributedSync<Counter> handle = join(node.syncAsync(topic))) {
            Together.Running<Boolean> waiting = Together.start("waiting", () -> handle.changed(BEYOND_BOUND));
            eventually()
                    .untilAsserted(() -> assertThat(waiting.thread().getState()).isEqualTo(Thread.State.TIMED_WAITING));
            other.send(topic, Counter.of(1));
            assertThat(waiting.result()).isTrue();
            assertThat(handle.get()).isEqualTo(Counter.of(1));
        }
    }

    @Test
    @DisplayName("API: changed() returns false when the handle or the service is closed")
    void changedEndsWithTheHandle() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        DistributedSync<Counter> closedHandle = node.sync(topic);
        DistributedSync<Counter> closedByService = node.sync(topic);
        Together.Running<Boolean> one = Together.start("waiting-1", () -> closedHandle.changed(BEYOND_BOUND));
        Together.Running<Boolean> two = Together.start("waiting-2", () -> closedByService.changed(BEYOND_BOUND));
        eventually().untilAsserted(() -> assertThat(one.thread().getState()).isEqualTo(Thread.State.TIMED_WAITING));
        eventually().untilAsserted(() -> assertThat(two.thread().getState()).isEqualTo(Thread.State.TIMED_WAITING));
        closedHandle.close();
        assertThat(one.result()).isFalse();
        node.close();
        assertThat(two.result()).isFalse();
    }

    @Test
    @DisplayName("S19: changed() throws InterruptedException when it is interrupted")
    void changedIsInterruptible() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            Together.Running<Boolean> waiting = Together.start("waiting", () -> handle.changed(BEYOND_BOUND));
            eventually()
                    .untilAsserted(() -> assertThat(waiting.thread().getState()).isEqualTo(Thread.State.TIMED_WAITING));
            waiting.interrupt();
            assertThat(waiting.failure()).isInstanceOf(InterruptedException.class);
        }
    }

    @Test
    @DisplayName("API: syncAsync completes with a current handle")
    void syncAsyncCompletesWithACurrentHandle() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Version written = nodes().rival(topic, Counter.of(7));
        try (DistributedSync<Counter> handle = join(node.syncAsync(topic))) {
            withoutWaitingForTheLoad(
                    () -> assertThat(handle.versioned()).isEqualTo(new Versioned<>(Counter.of(7), written, true)));
            awaitCurrent(handle); // the view may have begun to catch up again
        }
    }

    @Test
    @DisplayName("API: cancelling syncAsync closes the handle")
    @Needs(CONNECTION)
    void cancellingSyncAsyncClosesTheHandle() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        nodes().cut(node);
        CompletableFuture<DistributedSync<Counter>> opening = node.syncAsync(topic);
        assertThat(node.status().followedTopics()).isEqualTo(1);
        assertThat(opening).isNotDone();
        assertThat(opening.cancel(false)).isTrue();
        eventually()
                .untilAsserted(() -> assertThat(node.status().followedTopics()).isZero());
    }

    @Test
    @DisplayName("API: the handles of a topic share one view, which closes with the last handle")
    void handlesShareAView() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        node.send(topic, Counter.of(1));
        assertThat(node.status().followedTopics()).isZero();
        DistributedSync<Counter> one = node.sync(topic);
        DistributedSync<Counter> two = node.sync(topic);
        awaitCurrent(one);
        assertThat(node.status().followedTopics()).isEqualTo(1);
        one.close();
        one.close();
        assertThat(node.status().followedTopics()).isEqualTo(1);
        Version second = nodes().rival(topic, Counter.of(2));
        eventually().untilAsserted(() -> assertThat(two.versioned().version()).isEqualTo(second));
        two.close();
        eventually()
                .untilAsserted(() -> assertThat(node.status().followedTopics()).isZero());
    }

    @Test
    @DisplayName("API: a closed handle keeps its last state and reports that it is stale")
    void closedHandleKeepsItsState() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Versioned<Counter> known = node.send(topic, Counter.of(1));
        DistributedSync<Counter> closed = node.sync(topic);
        awaitCurrent(closed);
        closed.close();
        nodes().rival(topic, Counter.of(2));
        assertThat(closed.versioned()).isEqualTo(known);
        assertThat(closed.get()).isEqualTo(known.value());
        assertThat(closed.status()).isInstanceOf(FeedStatus.Stale.class);
        assertThat(closed.status().isCurrent()).isFalse();
    }

    @Test
    @DisplayName("API: a reopened view starts from the current state")
    void reopenedViewStartsFromTheCurrentState() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        node.send(topic, Counter.of(1));
        node.sync(topic).close();
        Version second = nodes().rival(topic, Counter.of(2));
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            eventually()
                    .untilAsserted(
                            () -> assertThat(handle.versioned().version()).isEqualTo(second));
            Recorder<Counter> listener = new Recorder<>();
            Subscription subscription = handle.onChange(Delivery.EVERY, listener);
            eventually().untilAsserted(() -> assertThat(listener.values()).contains(Counter.of(2)));
            subscription.close();
        }
    }

    @Test
    @DisplayName("API: the status reports topics, versions, values, feeds and listeners")
    void statusReportsTopicsAndListeners() {
        SyncService node = nodes().open();
        Topic<Counter> followed = nodes().counters();
        Topic<Counter> used = nodes().counters();
        node.send(used, Counter.of(1));
        Versioned<Counter> state = node.send(followed, Counter.of(2));
        try (DistributedSync<Counter> handle = node.sync(followed)) {
            awaitCurrent(handle);
            Recorder<Counter> listener = new Recorder<>();
            handle.onChange(Delivery.LATEST, listener);
            eventually().untilAsserted(() -> {
                assertThat(listener.calls()).isEqualTo(1);
                List<SyncStatus.TopicStatus> topics =
                        new ArrayList<>(node.status().topics());
                assertThat(topics)
                        .extracting(SyncStatus.TopicStatus::name)
                        .containsExactlyInAnyOrder(followed.name(), used.name())
                        .isSorted();
                SyncStatus.TopicStatus status = topics.stream()
                        .filter(topic -> topic.name().equals(followed.name()))
                        .findFirst()
                        .orElseThrow();
                assertThat(status.isFollowed()).isTrue();
                assertThat(status.version()).isEqualTo(state.version());
                assertThat(status.value()).isEqualTo(state.value());
                assertThat(status.type()).contains("Counter");
                assertThat(status.feed()).isInstanceOf(FeedStatus.Current.class);
                assertThat(status.pendingUpdates()).isZero();
                assertThat(status.listeners()).singleElement().satisfies(one -> {
                    assertThat(one.delivery()).isEqualTo(Delivery.LATEST);
                    assertThat(one.lag()).isZero();
                    assertThat(one.failed()).isZero();
                    assertThat(one.resets()).isZero();
                });
                assertThat(node.status().topics().stream()
                                .flatMap(topic -> topic.listeners().stream())
                                .mapToLong(SyncStatus.ListenerStatus::delivered)
                                .sum())
                        .isEqualTo(1);
                assertThat(node.status().notCurrent()).isEmpty();
            });
        }
    }

    @Test
    @DisplayName("F71: waitUntil wakes every waiting thread, and ends at its timeout or when the handle closes")
    void waitUntil() throws InterruptedException {
        Topic<String> topic = Topic.of(nodes().newName(), String.class);
        DistributedSync<String> job = nodes().open().map(topic).sync("job");
        var waiters = IntStream.range(0, 8)
                .mapToObj(i -> Together.start("waiter", () -> job.waitUntil(state -> state.equals("done"), BOUND)))
                .toList();
        var inVain = Together.start("in vain", () -> job.waitUntil(state -> false, ChronoUnit.FOREVER.getDuration()));
        assertThat(job.waitUntil(Objects::isNull, BOUND)).isTrue();
        assertThat(job.waitUntil(Objects::nonNull, Duration.ofMillis(1))).isFalse();

        nodes().rival(topic, "job", "running");
        nodes().rival(topic, "job", "done");

        assertThat(waiters).allMatch(Together.Running::result);
        eventually().until(() -> inVain.thread().getState() == Thread.State.TIMED_WAITING);
        job.close();
        assertThat(inVain.result()).isFalse();
        assertThatThrownBy(() -> job.waitUntil(state -> false, BOUND)).isInstanceOf(ServiceClosedException.class);
    }
}
