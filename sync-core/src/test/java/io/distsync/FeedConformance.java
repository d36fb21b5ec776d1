package io.distsync;

import static io.distsync.Nodes.awaitCurrent;
import static io.distsync.Nodes.eventually;
import static io.distsync.Nodes.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.ServiceFixture.Capability;
import io.distsync.backend.FeedState;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.backend.TopicOptions;
import io.distsync.error.SkippedChangesException;
import io.distsync.error.UndecodableStateException;
import io.distsync.version.Version;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests that the change feed has no silent gaps and that a handle reports the status of the feed. */
abstract class FeedConformance {

    private static final int SMALL_BUFFER = 256;
    private static final byte[] MALFORMED_JSON = "{\"value\": not JSON".getBytes(StandardCharsets.UTF_8);

    abstract Nodes nodes();

    @Test
    @DisplayName("F1: a listener added during continuous writes receives every change after its first callback")
    void listenerAddedDuringWritesSeesNoGap() {
        SyncService writer = nodes().open();
        SyncService reader = nodes().open();
        Topic<Counter> topic = nodes().counters();
        List<Recorder<Counter>> listeners = new CopyOnWriteArrayList<>();
        List<DistributedSync<Counter>> handles = new CopyOnWriteArrayList<>();
        Together.run(3, thread -> {
            if (thread < 2) {
                for (int i = 0; i < 300; i++) {
                    writer.optimisticUpdate(topic, state -> state.plus(1));
                }
            } else {
                for (int i = 0; i < 20; i++) {
                    DistributedSync<Counter> handle = (i % 2 == 0 ? reader : writer).sync(topic);
                    Recorder<Counter> listener = new Recorder<>();
                    handle.onChange(Delivery.EVERY, listener);
                    handles.add(handle);
                    listeners.add(listener);
                    if (i % 3 == 0) {
                        handles.remove(0).close(); // also closes and reopens views during the writes
                        listeners.remove(0);
                    }
                }
            }
        });
        assertThat(listeners).isNotEmpty().allSatisfy(listener -> {
            eventually(() -> assertThat(listener.changes())
                    .last()
                    .satisfies(last -> assertThat(last.value()).isEqualTo(Counter.of(600))));
            assertThat(listener.resets()).isEmpty();
            assertConsecutive(listener.changes());
        });
        handles.forEach(DistributedSync::close);
    }

    @Test
    @DisplayName("F2: after a reconnect, the missed changes arrive in order")
    void missedChangesArriveAfterReconnect() {
        nodes().require(Capability.CONNECTION);
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        nodes().rival(topic, Counter.of(1));
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> listener = new Recorder<>();
            handle.onChange(Delivery.EVERY, listener);
            eventually(() -> assertThat(listener.changes()).hasSize(1));
            nodes().cut(node);
            nodes().rivalBurst(topic, 200, 201);
            assertThat(handle.get()).as("last known value").isEqualTo(Counter.of(1));
            nodes().heal(node);
            eventually(() -> assertThat(listener.changes()).hasSize(201));
            assertThat(listener.values())
                    .containsExactlyElementsOf(
                            LongStream.rangeClosed(1, 201).mapToObj(Counter::of).toList());
            assertThat(listener.resets()).isEmpty();
        }
    }

    @Test
    @DisplayName("F3: a listener receives one reset if the log was trimmed during a disconnect, then later changes")
    void trimDuringDisconnectCausesOneReset() {
        nodes().require(Capability.CONNECTION);
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters().withRetention(TopicOptions.Retention.changes(256));
        Version first = nodes().rival(topic, Counter.of(1));
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> every = new Recorder<>();
            Recorder<Counter> latest = new Recorder<>();
            FlowRecorder<Counter> subscriber = new FlowRecorder<>(Long.MAX_VALUE);
            handle.onChange(Delivery.EVERY, every);
            handle.onChange(Delivery.LATEST, latest);
            handle.publisher().subscribe(subscriber);
            eventually(() -> assertThat(every.changes()).hasSize(1));
            eventually(() -> assertThat(latest.changes()).hasSize(1));
            eventually(() -> assertThat(subscriber.items).hasSize(1));
            nodes().cut(node);
            nodes().rivalBurst(topic, 700, 701);
            Version last = nodes().head(topic);
            nodes().heal(node);
            eventually(() -> assertThat(handle.get()).isEqualTo(Counter.of(701)));
            eventually(() -> assertThat(every.resets()).hasSize(1));
            Recorder.Reset<Counter> reset = every.resets().get(0);
            assertThat(reset.from()).isEqualTo(first);
            assertThat(reset.to().isNewerThan(first)).isTrue();
            assertThat(reset.current().value()).isEqualTo(Counter.of(701));
            assertThat(reset.current().version()).isEqualTo(last);
            eventually(() -> assertThat(latest.values()).endsWith(Counter.of(701)));
            assertThat(latest.resets()).isEmpty();
            eventually(() -> assertThat(subscriber.failure.get()).isInstanceOf(SkippedChangesException.class));

            Version next = nodes().rival(topic, Counter.of(702));
            eventually(
                    () -> assertThat(every.changes()).last().isEqualTo(new Versioned<>(Counter.of(702), next, true)));
            eventually(() -> assertThat(latest.values()).endsWith(Counter.of(702)));
            assertThat(every.resets()).hasSize(1);
            assertThat(subscriber.items).hasSize(1);
        }
    }

    @Test
    @DisplayName("F7: a listener that throws an exception or an Error still receives every later change")
    void throwingListenerReceivesLaterChanges() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            AtomicBoolean first = new AtomicBoolean(true);
            RuntimeException problem = new IllegalStateException("listener");
            AssertionError error = new AssertionError("listener");
            Recorder<Counter> once = new Recorder<>(change -> {
                if (first.getAndSet(false)) {
                    throw problem;
                }
            });
            Recorder<Counter> always = new Recorder<>(change -> {
                throw problem;
            });
            Recorder<Counter> withError = new Recorder<>(change -> {
                throw error;
            });
            Recorder<Counter> healthy = new Recorder<>();
            List<Recorder<Counter>> all = List.of(once, always, withError, healthy);
            all.forEach(listener -> handle.onChange(Delivery.EVERY, listener));
            handle.onChange(Delivery.EVERY, new AlwaysThrowingListener());
            for (int i = 1; i <= 10; i++) {
                node.send(topic, Counter.of(i));
            }
            for (Recorder<Counter> listener : all) {
                eventually(() -> assertThat(listener.changes()).hasSize(10));
            }
            eventually(() -> assertThat(always.errors()).hasSize(10).allMatch(e -> e == problem));
            eventually(() -> assertThat(withError.errors()).hasSize(10).allMatch(e -> e == error));
            assertThat(once.errors()).containsExactly(problem);
            assertThat(healthy.errors()).isEmpty();
            eventually(() -> assertThat(listeners(node))
                    .extracting(SyncStatus.ListenerStatus::failed)
                    .containsExactlyInAnyOrder(1L, 10L, 10L, 0L, 10L));
        }
    }

    @Test
    @DisplayName("F8: blocked listeners do not delay other listeners, other topics or updates")
    void blockedListenersAreIsolated() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Topic<Counter> other = nodes().counters();
        Gate gate = nodes().gate();
        try (DistributedSync<Counter> handle = node.sync(topic);
                DistributedSync<Counter> otherHandle = node.sync(other)) {
            awaitCurrent(handle);
            awaitCurrent(otherHandle);
            List<Recorder<Counter>> blocked = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                Recorder<Counter> listener = new Recorder<>(change -> gate.pass());
                blocked.add(listener);
                handle.onChange(i % 2 == 0 ? Delivery.EVERY : Delivery.LATEST, listener);
            }
            node.send(topic, Counter.of(1));
            eventually(() -> assertThat(blocked)
                    .allSatisfy(listener -> assertThat(listener.calls()).isEqualTo(1)));

            Recorder<Counter> sibling = new Recorder<>();
            Recorder<Counter> otherTopicListener = new Recorder<>();
            handle.onChange(Delivery.EVERY, sibling);
            otherHandle.onChange(Delivery.EVERY, otherTopicListener);
            for (int i = 2; i <= 20; i++) {
                node.send(topic, Counter.of(i));
                node.send(other, Counter.of(i));
            }
            eventually(() -> assertThat(sibling.values()).hasSize(20));
            eventually(() -> assertThat(otherTopicListener.values()).hasSize(19));
            assertThat(handle.get()).isEqualTo(Counter.of(20));

            gate.open();
            for (int i = 0; i < blocked.size(); i++) {
                Recorder<Counter> listener = blocked.get(i);
                int index = i;
                eventually(() -> assertThat(listener.values()).endsWith(Counter.of(20)));
                assertThat(listener.changes()).hasSize(index % 2 == 0 ? 20 : 2);
            }
        }
    }

    @Test
    @DisplayName("F9: a listener that overflows its buffer receives one reset for the skipped range, then resumes")
    void overflowCausesOneReset() {
        SyncService node = nodes().open(builder -> builder.listenerBuffer(SMALL_BUFFER));
        Topic<Counter> topic = nodes().counters();
        Gate gate = nodes().gate();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> slow = new Recorder<>(change -> gate.pass());
            Recorder<Counter> latest = new Recorder<>(change -> gate.pass());
            handle.onChange(Delivery.EVERY, slow);
            handle.onChange(Delivery.LATEST, latest);
            Versioned<Counter> first = node.send(topic, Counter.of(1));
            eventually(() -> assertThat(slow.calls() + latest.calls()).isEqualTo(2));
            for (int i = 2; i <= 3 * SMALL_BUFFER; i++) {
                node.send(topic, Counter.of(i));
            }
            gate.open();
            Versioned<Counter> last = node.send(topic, Counter.of(1_000));
            eventually(() -> assertThat(slow.resets()).hasSize(1));
            Recorder.Reset<Counter> reset = slow.resets().get(0);
            Version lastBeforeReset = slow.changes().stream()
                    .map(Versioned::version)
                    .filter(version -> !version.isNewerThan(reset.from()))
                    .reduce(first.version(), (a, b) -> b);
            assertThat(reset.from()).as("the last delivered version").isEqualTo(lastBeforeReset);
            assertThat(reset.to().isNewerThan(reset.from())).isTrue();
            assertThat(reset.current().version()).isEqualTo(reset.to());
            eventually(() -> assertThat(lastDelivered(slow)).isEqualTo(last.version()));
            List<Versioned<Counter>> afterwards = slow.changes().stream()
                    .filter(change -> change.version().isNewerThan(reset.to()))
                    .toList();
            assertConsecutive(afterwards);
            assertThat(slow.resets()).hasSize(1);
            eventually(() -> assertThat(latest.values()).endsWith(Counter.of(1_000)));
            assertThat(latest.resets()).isEmpty();
        }
    }

    @Test
    @DisplayName("F9: a listener without onReset receives the current state after an overflow")
    void overflowWithoutOnResetDeliversTheCurrentState() {
        SyncService node = nodes().open(builder -> builder.listenerBuffer(SMALL_BUFFER));
        Topic<Counter> topic = nodes().counters();
        Gate gate = nodes().gate();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            List<Long> seen = new CopyOnWriteArrayList<>();
            handle.onChange(change -> {
                seen.add(change.value().value());
                gate.pass();
            });
            for (int i = 1; i <= 3 * SMALL_BUFFER; i++) {
                node.send(topic, Counter.of(i));
            }
            gate.open();
            eventually(() -> assertThat(seen).last().isEqualTo(3L * SMALL_BUFFER));
            assertThat(seen).isSorted().doesNotHaveDuplicates();
        }
    }

    @Test
    @DisplayName("F10: a listener may remove itself or another listener inside its callback")
    void listenerRemovesItself() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            for (Delivery delivery : Delivery.values()) {
                List<Subscription> subscriptions = new CopyOnWriteArrayList<>();
                Gate subscribed = nodes().gate();
                Recorder<Counter> removed = new Recorder<>();
                Recorder<Counter> remover = new Recorder<>(change -> {
                    subscribed.pass();
                    subscriptions.forEach(Subscription::close);
                });
                Recorder<Counter> remaining = new Recorder<>();
                subscriptions.add(handle.onChange(delivery, removed));
                subscriptions.add(handle.onChange(delivery, remover));
                Subscription watching = handle.onChange(Delivery.EVERY, remaining);
                subscribed.open();
                for (int i = 0; i < 10; i++) {
                    node.optimisticUpdate(topic, state -> state.plus(1));
                }
                Counter now = handle.get();
                eventually(() -> assertThat(remaining.values()).endsWith(now));
                eventually(() -> assertThat(listeners(node)).hasSize(1));
                assertThat(remover.calls()).isEqualTo(1);
                watching.close();
            }
        }
    }

    @Test
    @DisplayName("F10: a listener may close its handle inside its own callback")
    void listenerClosesItsHandle() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        DistributedSync<Counter> handle = node.sync(topic);
        Recorder<Counter> listener = new Recorder<>(change -> handle.close());
        handle.onChange(Delivery.EVERY, listener);
        for (int i = 1; i <= 10; i++) {
            node.send(topic, Counter.of(i));
        }
        eventually(() -> assertThat(node.status().followedTopics()).isZero());
        assertThat(listener.calls()).isEqualTo(1);
    }

    @Test
    @DisplayName("F11: close waits for a running callback, and no callback starts afterwards")
    void noCallbackAfterClose() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        for (Ending ending : Ending.values()) {
            for (Delivery delivery : Delivery.values()) {
                DistributedSync<Counter> handle = node.sync(topic);
                Gate inside = nodes().gate();
                AtomicBoolean finished = new AtomicBoolean();
                Recorder<Counter> listener = new Recorder<>(change -> {
                    inside.pass();
                    finished.set(true);
                });
                Subscription subscription = handle.onChange(delivery, listener);
                node.optimisticUpdate(topic, state -> state.plus(1));
                inside.awaitArrival();
                Together.Running<Boolean> closing = Together.start("closing", () -> {
                    ending.end(handle, subscription);
                    return finished.get();
                });
                eventually(() -> assertThat(closing.thread().getState())
                        .isIn(Thread.State.WAITING, Thread.State.TIMED_WAITING, Thread.State.BLOCKED));
                inside.open();
                assertThat(closing.result())
                        .as("the callback had ended when close returned")
                        .isTrue();
                int calls = listener.calls();
                for (int i = 0; i < 5; i++) {
                    node.optimisticUpdate(topic, state -> state.plus(1));
                }
                handle.close();
                assertThat(listener.calls()).isEqualTo(calls);
            }
        }
    }

    @Test
    @DisplayName("F11: no callback starts after close returns, even during continuous writes")
    void noCallbackAfterCloseDuringWrites() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        AtomicBoolean stop = new AtomicBoolean();
        Together.Running<?> writer = Together.start("writer", () -> {
            while (!stop.get()) {
                node.optimisticUpdate(topic, state -> state.plus(1));
            }
            return null;
        });
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            for (int i = 0; i < 200; i++) {
                AtomicBoolean closed = new AtomicBoolean();
                AtomicBoolean late = new AtomicBoolean();
                Subscription subscription = handle.onChange(change -> {
                    if (closed.get()) {
                        late.set(true);
                    }
                });
                Thread.onSpinWait();
                subscription.close();
                closed.set(true);
                assertThat(late).isFalse();
            }
        } finally {
            stop.set(true);
            writer.result();
        }
    }

    @Test
    @DisplayName("F12: an undecodable change is reported, the view keeps its last good value and the feed continues")
    void undecodableChangeIsReportedAndSkipped() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Version first = nodes().rival(topic, Counter.of(1));
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> every = new Recorder<>();
            Recorder<Counter> latest = new Recorder<>();
            FlowRecorder<Counter> subscriber = new FlowRecorder<>(Long.MAX_VALUE);
            handle.onChange(Delivery.EVERY, every);
            handle.onChange(Delivery.LATEST, latest);
            handle.publisher().subscribe(subscriber);
            eventually(() -> assertThat(every.changes()).hasSize(1));
            eventually(() -> assertThat(latest.changes()).hasSize(1));
            nodes().storeBytes(topic, "", MALFORMED_JSON);
            eventually(() -> assertThat(every.errors())
                    .singleElement()
                    .satisfies(error -> assertThat(error)
                            .isInstanceOf(UndecodableStateException.class)
                            .hasMessageContaining(topic.name())
                            .hasMessageContaining("2")
                            .hasMessageNotContaining("not JSON")));
            assertThat(handle.versioned()).isEqualTo(new Versioned<>(Counter.of(1), first, true));
            Version third = nodes().rival(topic, Counter.of(3));
            eventually(() -> assertThat(every.changes()).last().isEqualTo(new Versioned<>(Counter.of(3), third, true)));
            eventually(() -> assertThat(latest.values()).endsWith(Counter.of(3)));
            eventually(() -> assertThat(subscriber.failure.get()).isInstanceOf(UndecodableStateException.class));
            eventually(() -> assertThat(handle.get()).isEqualTo(Counter.of(3)));
            assertThat(every.changes()).hasSize(2);
            assertThat(every.resets()).isEmpty();
            assertThat(subscriber.items)
                    .as("the publisher fails instead of skipping a change")
                    .hasSize(1);
        }
    }

    @Test
    @DisplayName("F12: a handle opened on an undecodable state is stale and receives the next valid state")
    void handleRecoversFromAnUndecodableSnapshot() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        nodes().storeBytes(topic, "", MALFORMED_JSON);
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            Recorder<Counter> listener = new Recorder<>();
            handle.onChange(Delivery.EVERY, listener);
            awaitStale(handle);
            assertThat(handle.get()).isEqualTo(Counter.ZERO);
            Version next = nodes().rival(topic, Counter.of(2));
            eventually(() -> assertThat(handle.versioned()).isEqualTo(new Versioned<>(Counter.of(2), next, true)));
            eventually(() -> assertThat(listener.values()).endsWith(Counter.of(2)));
        }
    }

    @Test
    @DisplayName("F12: a reset to an undecodable state also keeps the last good value")
    void undecodableResetKeepsTheLastGoodValue() {
        nodes().require(Capability.CONNECTION);
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters().withRetention(TopicOptions.Retention.changes(256));
        Version first = nodes().rival(topic, Counter.of(1));
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> every = new Recorder<>();
            Recorder<Counter> latest = new Recorder<>();
            handle.onChange(Delivery.EVERY, every);
            handle.onChange(Delivery.LATEST, latest);
            eventually(() -> assertThat(every.changes()).hasSize(1));
            eventually(() -> assertThat(latest.changes()).hasSize(1));
            nodes().cut(node);
            nodes().rivalBurst(topic, 700, 701);
            nodes().storeBytes(topic, "", MALFORMED_JSON);
            nodes().heal(node);
            eventually(() -> assertThat(every.resets())
                    .singleElement()
                    .satisfies(reset ->
                            assertThat(reset.current()).isEqualTo(new Versioned<>(Counter.of(1), first, true))));
            assertThat(every.errors()).hasSize(1);
            assertThat(handle.get()).isEqualTo(Counter.of(1));
            assertThat(handle.status().isCurrent()).isFalse();
            nodes().rival(topic, Counter.of(800));
            eventually(() -> assertThat(latest.values()).containsExactly(Counter.of(1), Counter.of(800)));
            awaitCurrent(handle);
            assertThat(handle.get()).isEqualTo(Counter.of(800));
        }
    }

    @Test
    @DisplayName("F14: a commit after a long idle period is delivered")
    void commitAfterALongIdlePeriodArrives() {
        nodes().require(Capability.STORE_TIME);
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        node.send(topic, Counter.of(1));
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> listener = new Recorder<>();
            handle.onChange(Delivery.EVERY, listener);
            eventually(() -> assertThat(listener.changes()).hasSize(1));
            nodes().advance(Duration.ofDays(3));
            nodes().rival(topic, Counter.of(2));
            eventually(() -> assertThat(listener.values()).containsExactly(Counter.of(1), Counter.of(2)));
            assertThat(listener.resets()).isEmpty();
        }
    }

    @Test
    @DisplayName("F16: two services with the same name in one process do not affect each other")
    void servicesWithTheSameNameAreIndependent() {
        SyncService one = nodes().open(builder -> builder.name("same"));
        SyncService two = nodes().open(builder -> builder.name("same"));
        Topic<Counter> topic = nodes().counters();
        DistributedSync<Counter> handleOne = one.sync(topic);
        try (DistributedSync<Counter> handleTwo = two.sync(topic)) {
            Recorder<Counter> listener = new Recorder<>();
            handleTwo.onChange(Delivery.EVERY, listener);
            Versioned<Counter> first = one.send(topic, Counter.of(1));
            eventually(() -> assertThat(handleTwo.versioned()).isEqualTo(first));
            one.close();
            Versioned<Counter> second = two.optimisticUpdate(topic, state -> state.plus(1));
            eventually(() -> assertThat(listener.changes()).containsExactly(first, second));
            assertThat(handleOne.get()).isEqualTo(Counter.of(1));
        }
    }

    @Test
    @DisplayName("F17: the status is stale during an outage, reports its start time and becomes current afterwards")
    void statusReflectsTheConnection() {
        nodes().require(Capability.CONNECTION);
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        nodes().rival(topic, Counter.of(1));
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            assertThat(node.status().notCurrent()).isEmpty();
            nodes().cut(node);
            eventually(() -> assertThat(handle.status()).isInstanceOf(FeedStatus.Stale.class));
            FeedStatus stale = handle.status();
            assertThat(((FeedStatus.Stale) stale).since()).isNotNull();
            assertThat(stale.isCurrent()).isFalse();
            assertThat(node.status().notCurrent())
                    .extracting(SyncStatus.TopicStatus::name)
                    .containsExactly(topic.name());
            assertThat(node.status().topics().get(0).currentAsOf()).isNotNull();
            assertThat(handle.status()).as("the start time is unchanged").isEqualTo(stale);
            assertThat(handle.get()).isEqualTo(Counter.of(1));
            nodes().rival(topic, Counter.of(2));
            nodes().heal(node);
            awaitCurrent(handle);
            assertThat(handle.get())
                    .as("a current view includes the missed change")
                    .isEqualTo(Counter.of(2));
            assertThat(node.status().notCurrent()).isEmpty();
        }
    }

    @Test
    @DisplayName("F17: a view whose newest state cannot be decoded is not current until that state is replaced")
    void undecodableIsNotCurrent() {
        SyncService running = nodes().open();
        SyncService started = nodes().open();
        Topic<Counter> topic = nodes().counters();
        nodes().rival(topic, Counter.of(1));
        try (DistributedSync<Counter> before = running.sync(topic)) {
            awaitCurrent(before);
            nodes().storeBytes(topic, "", MALFORMED_JSON);
            awaitStale(before);
            try (DistributedSync<Counter> after = started.sync(topic)) {
                awaitStale(after);
                assertThat(after.get()).isEqualTo(Counter.ZERO);
                assertThat(before.get()).isEqualTo(Counter.of(1));
                for (SyncService node : List.of(running, started)) {
                    assertThat(node.status().notCurrent())
                            .extracting(SyncStatus.TopicStatus::name)
                            .containsExactly(topic.name());
                }
                FeedStatus since = after.status();
                nodes().storeBytes(topic, "", MALFORMED_JSON);
                eventually(() ->
                        assertThat(started.status().topics().get(0).position()).isEqualTo(nodes().head(topic)));
                assertThat(after.status()).as("the start time is unchanged").isEqualTo(since);

                running.send(topic, Counter.of(2));
                awaitCurrent(before);
                awaitCurrent(after);
                assertThat(after.get()).isEqualTo(Counter.of(2));

                nodes().storeBytes(topic, "", MALFORMED_JSON);
                awaitStale(after);
                running.delete(topic);
                awaitCurrent(after);
                assertThat(after.versioned().present()).isFalse();
            }
        }
    }

    @Test
    @DisplayName("F17: a handle opened during an outage is not current and holds the initial value")
    void handleOpenedDuringOutageIsNotCurrent() {
        nodes().require(Capability.CONNECTION);
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        nodes().rival(topic, Counter.of(5));
        nodes().cut(node);
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            Recorder<Counter> listener = new Recorder<>();
            handle.onChange(Delivery.EVERY, listener);
            assertThat(handle.status().isCurrent()).isFalse();
            assertThat(handle.get()).isEqualTo(Counter.ZERO);
            nodes().heal(node);
            awaitCurrent(handle);
            assertThat(handle.get()).isEqualTo(Counter.of(5));
            eventually(() -> assertThat(listener.values()).containsExactly(Counter.of(5)));
            assertThat(listener.resets()).isEmpty();
        }
    }

    @Test
    @DisplayName("F19: the buffer of a reader that is slower than the writers stays bounded")
    void bufferOfASlowReaderIsBounded() {
        SyncService node = nodes().open(builder -> builder.listenerBuffer(SMALL_BUFFER));
        Topic<Counter> topic = nodes().counters();
        Gate gate = nodes().gate();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> stuck = new Recorder<>(change -> gate.pass());
            FlowRecorder<Counter> lowDemand = new FlowRecorder<>(1);
            Recorder<Counter> quick = new Recorder<>();
            handle.onChange(Delivery.EVERY, stuck);
            handle.onChange(Delivery.EVERY, quick);
            handle.publisher().subscribe(lowDemand);
            node.send(topic, Counter.ZERO);
            eventually(() -> assertThat(lowDemand.items).hasSize(1)); // before its buffer overflows
            List<CompletableFuture<?>> sent = new ArrayList<>();
            for (int i = 1; i <= 5_000; i++) {
                sent.add(node.sendAsync(topic, Counter.of(i)));
                if (i % 500 == 0) {
                    node.send(topic, Counter.of(i));
                }
            }
            sent.forEach(Nodes::join);
            eventually(() -> assertThat(lastDelivered(quick)).isEqualTo(nodes().head(topic))); // the feed may lag
            gate.open();
            eventually(() -> assertThat(lastDelivered(stuck)).isEqualTo(nodes().head(topic)));
            assertThat(stuck.changes()).hasSizeLessThan(1_000);
            assertThat(lowDemand.items).hasSize(1);
            lowDemand.request(10_000);
            eventually(() -> assertThat(lowDemand.failure.get()).isInstanceOf(SkippedChangesException.class));
            assertThat(lowDemand.items).hasSizeLessThanOrEqualTo(SMALL_BUFFER + 2);
            assertConsecutive(lowDemand.items);
        }
    }

    @Test
    @DisplayName("F19: states that every listener has received can be garbage collected")
    void deliveredStatesAreReleased() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters().withRetention(TopicOptions.Retention.changes(256));
        List<WeakReference<Counter>> delivered = new CopyOnWriteArrayList<>();
        AtomicInteger deliveredToSecond = new AtomicInteger();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            handle.onChange(change -> delivered.add(new WeakReference<>(change.value())));
            handle.onChange(change -> deliveredToSecond.incrementAndGet());
            nodes().rivalBurst(topic, 900, 900);
            eventually(() -> assertThat(delivered).hasSize(900));
            eventually(() -> assertThat(deliveredToSecond).hasValue(900));
            eventually(() -> {
                System.gc();
                assertThat(delivered.subList(0, 300)) // an in-process log may still hold the later states
                        .extracting(WeakReference::get)
                        .containsOnlyNulls();
            });
        }
    }

    @Test
    @DisplayName("F21: the changes of one commit are published together")
    void commitIsPublishedTogether() {
        SyncService node = nodes().open();
        SyncService other = nodes().open();
        Topic<Counter> topic = nodes().counters();
        SyncMap<Counter> writer = other.map(topic);
        ConcurrentLinkedQueue<List<MapChange<Counter>>> commits = new ConcurrentLinkedQueue<>();
        AtomicBoolean stop = new AtomicBoolean();
        try (SyncMap<Counter> map = node.map(topic);
                MapReplica<Counter> replica = map.replica()) {
            eventually(() -> assertThat(replica.status().isCurrent()).isTrue());
            replica.onChange(new MapListener<>() {
                @Override
                public void onChanges(List<MapChange<Counter>> changes) {
                    commits.add(changes);
                }
            });
            Together.Running<Integer> reading = Together.start("reading", () -> {
                int reads = 0;
                while (!stop.get()) {
                    var entries = replica.entries();
                    assertThat(entries.size()).isIn(0, 2);
                    assertThat(entries.values().stream().map(Versioned::value).distinct())
                            .hasSizeLessThanOrEqualTo(1);
                    reads++;
                }
                return reads;
            });
            for (int i = 1; i <= 200; i++) {
                Counter value = Counter.of(i);
                writer.commit(commit -> commit.put("a", value).put("b", value));
            }
            eventually(() -> assertThat(replica.version()).isEqualTo(nodes().head(topic)));
            stop.set(true);
            assertThat(reading.result()).isPositive();
            eventually(() -> assertThat(commits).hasSize(200));
            assertThat(commits).allSatisfy(commitChanges -> {
                assertThat(commitChanges).extracting(MapChange::key).containsExactly("a", "b");
                assertThat(commitChanges.get(0).versioned().value())
                        .isEqualTo(commitChanges.get(1).versioned().value());
            });
        }
    }

    @Test
    @DisplayName("F24: a key subscription delivers only its keys, each change with the previous version")
    void keySubscriptionDeliversOnlyItsKeys() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        ConcurrentLinkedQueue<MapChange<Counter>> seen = new ConcurrentLinkedQueue<>();
        AtomicReference<FeedState> feed = new AtomicReference<>(FeedState.RESYNCING);
        try (SyncMap<Counter> map = node.map(topic)) {
            Subscription keySubscription = map.follow(Scope.keys(Set.of("mine")), Version.ABSENT, new MapListener<>() {
                @Override
                public void onChanges(List<MapChange<Counter>> changes) {
                    seen.addAll(changes);
                }

                @Override
                public void onState(FeedState state) {
                    feed.set(state);
                }
            });
            eventually(() -> assertThat(feed).hasValue(FeedState.CURRENT)); // keeps the first put out of the snapshot
            Versioned<Counter> one = map.put("mine", Counter.of(1));
            map.put("other", Counter.of(2));
            Versioned<Counter> two = map.put("mine", Counter.of(3));
            eventually(() -> assertThat(seen).hasSize(2));
            assertThat(seen).extracting(MapChange::key).containsOnly("mine");
            assertThat(seen).extracting(MapChange::versioned).containsExactly(one, two);
            assertThat(seen).extracting(MapChange::previous).containsExactly(Version.ABSENT, one.version());
            keySubscription.close();
        }
    }

    @Test
    @DisplayName("API: a new listener first receives the current state, if there is one")
    void newListenerReceivesTheCurrentState() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> onAbsent = new Recorder<>();
            handle.onChange(Delivery.EVERY, onAbsent);
            Versioned<Counter> first = node.send(topic, Counter.of(1));
            Versioned<Counter> second = node.send(topic, Counter.of(2));
            eventually(() -> assertThat(onAbsent.changes()).containsExactly(first, second));
            for (Delivery delivery : Delivery.values()) {
                Recorder<Counter> onPresent = new Recorder<>();
                handle.onChange(delivery, onPresent);
                eventually(() -> assertThat(onPresent.changes()).containsExactly(second));
            }
        }
    }

    @Test
    @DisplayName("API: a listener added after a delete does not receive the delete")
    void newListenerDoesNotReceiveAnEarlierDelete() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> delivered = new Recorder<>();
            handle.onChange(Delivery.EVERY, delivered);
            node.send(topic, Counter.of(1));
            node.delete(topic);
            for (Delivery delivery : Delivery.values()) {
                eventually(() -> assertThat(delivered.changes()).last().matches(state -> !state.present()));
                Recorder<Counter> listener = new Recorder<>();
                Subscription subscription = handle.onChange(delivery, listener);
                Versioned<Counter> written = node.send(topic, Counter.of(2));
                eventually(() -> assertThat(listener.changes()).last().isEqualTo(written));
                assertThat(listener.changes()).containsExactly(written);
                subscription.close();
                node.delete(topic);
            }
        }
    }

    @Test
    @DisplayName("API: a delete arrives as the initial value, marked absent, with the version of the delete")
    void deleteArrivesAsTheInitialValue() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> listener = new Recorder<>();
            handle.onChange(Delivery.EVERY, listener);
            Versioned<Counter> first = node.send(topic, Counter.of(1));
            node.delete(topic);
            Version deletion = nodes().head(topic);
            Versioned<Counter> third = node.optimisticUpdate(topic, state -> state.plus(1));
            eventually(() -> assertThat(listener.changes())
                    .containsExactly(first, new Versioned<>(Counter.ZERO, deletion, false), third));
            assertThat(deletion.revision()).isEqualTo(2);
        }
    }

    @Test
    @DisplayName("API: EVERY delivers every change, and LATEST skips superseded changes")
    void onlyLatestSkipsSupersededChanges() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Gate gate = nodes().gate();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> every = new Recorder<>(change -> gate.pass());
            Recorder<Counter> latest = new Recorder<>(change -> gate.pass());
            Recorder<Counter> free = new Recorder<>();
            handle.onChange(Delivery.EVERY, every);
            handle.onChange(Delivery.LATEST, latest);
            handle.onChange(Delivery.EVERY, free);
            node.send(topic, Counter.of(1));
            eventually(() -> assertThat(every.calls() + latest.calls()).isEqualTo(2));
            for (int i = 2; i <= 100; i++) {
                node.send(topic, Counter.of(i));
            }
            eventually(() -> assertThat(free.values()).hasSize(100));
            gate.open();
            eventually(() -> assertThat(every.values())
                    .containsExactlyElementsOf(
                            LongStream.rangeClosed(1, 100).mapToObj(Counter::of).toList()));
            eventually(() -> assertThat(latest.values()).containsExactly(Counter.of(1), Counter.of(100)));
        }
    }

    @Test
    @DisplayName("API: a listener may update its own topic")
    void listenerUpdatesItsOwnTopic() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Topic<Counter> other = nodes().counters();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> listener = new Recorder<>(change -> {
                if (change.value().value() < 50) {
                    node.optimisticUpdate(topic, state -> state.plus(1));
                    node.optimisticUpdate(other, state -> state.plus(1));
                }
            });
            handle.onChange(Delivery.EVERY, listener);
            node.send(topic, Counter.of(1));
            eventually(() -> assertThat(listener.values()).endsWith(Counter.of(50)));
            assertConsecutive(listener.changes());
            assertThat(node.fetchLatest(other).orElseThrow().value()).isEqualTo(Counter.of(49));
        }
    }

    @Test
    @DisplayName("API: many listeners on one topic all see the same changes")
    void manyListenersSeeTheSameChanges() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            List<Recorder<Counter>> listeners = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                Recorder<Counter> listener = new Recorder<>();
                listeners.add(listener);
                handle.onChange(Delivery.EVERY, listener);
            }
            List<Versioned<Counter>> written = new ArrayList<>();
            for (int i = 1; i <= 50; i++) {
                written.add(node.send(topic, Counter.of(i)));
            }
            for (Recorder<Counter> listener : listeners) {
                eventually(() -> assertThat(listener.changes()).isEqualTo(written));
            }
        }
    }

    @Test
    @DisplayName("API: listeners receive the writes of their own node with the written values")
    void ownWritesAreDelivered() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        ConcurrentHashMap<Version, Versioned<Counter>> delivered = new ConcurrentHashMap<>();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            handle.onChange(change -> delivered.put(change.version(), change));
            awaitCurrent(handle);
            List<Versioned<Counter>> results = new CopyOnWriteArrayList<>();
            Together.run(4, thread -> {
                for (int i = 0; i < 50; i++) {
                    results.add(node.optimisticUpdate(topic, state -> state.plus(1)));
                }
            });
            eventually(() -> assertThat(delivered).hasSize(200));
            assertThat(results)
                    .allSatisfy(result ->
                            assertThat(delivered.get(result.version())).isEqualTo(result));
        }
    }

    @Test
    @DisplayName("API: during a callback, the handle is at least as new as the delivered change")
    void handleIsAsNewAsItsListeners() {
        SyncService node = nodes().open();
        SyncService other = nodes().open();
        Topic<Counter> topic = nodes().counters();
        AtomicInteger behind = new AtomicInteger();
        AtomicInteger delivered = new AtomicInteger();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            handle.onChange(change -> {
                if (change.version().isNewerThan(handle.versioned().version())) {
                    behind.incrementAndGet();
                }
                delivered.incrementAndGet();
            });
            Together.run(2, thread -> {
                for (int i = 0; i < 100; i++) {
                    (thread == 0 ? node : other).optimisticUpdate(topic, state -> state.plus(1));
                }
            });
            eventually(() -> assertThat(delivered).hasValue(200));
            assertThat(behind).hasValue(0);
        }
    }

    @Test
    @DisplayName("API: a publisher emits the current state and then every change, according to demand")
    void publisherRespectsDemand() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Versioned<Counter> first = node.send(topic, Counter.of(1));
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            FlowRecorder<Counter> subscriber = new FlowRecorder<>(2);
            handle.publisher().subscribe(subscriber);
            Versioned<Counter> second = node.send(topic, Counter.of(2));
            Versioned<Counter> third = node.send(topic, Counter.of(3));
            eventually(() -> assertThat(subscriber.items).containsExactly(first, second));
            subscriber.request(1);
            eventually(() -> assertThat(subscriber.items).containsExactly(first, second, third));
            assertThat(subscriber.completed).isFalse();
            assertThat(subscriber.failure.get()).isNull();
        }
    }

    @Test
    @DisplayName("API: a publisher completes when its handle closes, and a cancelled subscriber receives no more")
    void publisherCompletesWithTheHandle() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        DistributedSync<Counter> handle = node.sync(topic);
        FlowRecorder<Counter> subscriber = new FlowRecorder<>(Long.MAX_VALUE);
        FlowRecorder<Counter> cancelled = new FlowRecorder<>(Long.MAX_VALUE);
        handle.publisher().subscribe(subscriber);
        handle.publisher().subscribe(cancelled);
        node.send(topic, Counter.of(1));
        eventually(() -> assertThat(subscriber.items).hasSize(1));
        eventually(() -> assertThat(cancelled.items).hasSize(1));
        cancelled.cancel();
        eventually(() -> assertThat(listeners(node)).hasSizeLessThanOrEqualTo(1));
        node.send(topic, Counter.of(2));
        eventually(() -> assertThat(subscriber.items).hasSize(2));
        handle.close();
        eventually(() -> assertThat(subscriber.completed).isTrue());
        assertThat(cancelled.items).hasSize(1);
        assertThat(cancelled.completed).isFalse();
    }

    private static void awaitStale(DistributedSync<?> handle) {
        eventually(() -> assertThat(handle.status()).isInstanceOf(FeedStatus.Stale.class));
    }

    private static List<SyncStatus.ListenerStatus> listeners(SyncService node) {
        return node.status().topics().stream()
                .flatMap(topic -> topic.listeners().stream())
                .toList();
    }

    /** Asserts that the revisions are consecutive. */
    private static void assertConsecutive(List<? extends Versioned<?>> changes) {
        for (int i = 1; i < changes.size(); i++) {
            assertThat(changes.get(i).version().revision())
                    .as("after %s", changes.get(i - 1))
                    .isEqualTo(changes.get(i - 1).version().revision() + 1);
        }
    }

    private static Version lastDelivered(Recorder<?> listener) {
        Version last = Version.ABSENT;
        for (Versioned<?> change : listener.changes()) {
            last = change.version().isNewerThan(last) ? change.version() : last;
        }
        for (Recorder.Reset<?> reset : listener.resets()) {
            Version delivered = reset.current().version();
            last = delivered.isNewerThan(last) ? delivered : last;
        }
        return last;
    }

    /** The ways to end a subscription. */
    private enum Ending {
        SUBSCRIPTION {
            @Override
            void end(DistributedSync<?> handle, Subscription subscription) {
                subscription.close();
            }
        },
        HANDLE {
            @Override
            void end(DistributedSync<?> handle, Subscription subscription) {
                handle.close();
            }
        };

        abstract void end(DistributedSync<?> handle, Subscription subscription);
    }

    private static final class AlwaysThrowingListener implements SyncListenerCallbacks<Counter> {

        @Override
        public void onChange(Versioned<Counter> state) throws Exception {
            throw new Exception("checked");
        }

        @Override
        public void onError(Throwable error) {
            throw new IllegalStateException("thrown by onError", error);
        }
    }

    /** A subscriber that records every signal. */
    private static final class FlowRecorder<T> implements Flow.Subscriber<Versioned<T>> {

        private final List<Versioned<T>> items = new CopyOnWriteArrayList<>();
        private final AtomicReference<Throwable> failure = new AtomicReference<>();
        private final AtomicBoolean completed = new AtomicBoolean();
        private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
        private final long initial;

        FlowRecorder(long initial) {
            this.initial = initial;
        }

        void request(long more) {
            join(subscription).request(more);
        }

        void cancel() {
            join(subscription).cancel();
        }

        @Override
        public void onSubscribe(Flow.Subscription granted) {
            subscription.complete(granted);
            granted.request(initial);
        }

        @Override
        public void onNext(Versioned<T> item) {
            items.add(item);
        }

        @Override
        public void onError(Throwable thrown) {
            failure.set(thrown);
        }

        @Override
        public void onComplete() {
            completed.set(true);
        }
    }
}
