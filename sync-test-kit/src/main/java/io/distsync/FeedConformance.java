package io.distsync;

import static io.distsync.Nodes.awaitCurrent;
import static io.distsync.Nodes.awaitStale;
import static io.distsync.Nodes.listeners;
import static io.distsync.Recorder.assertConsecutive;
import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.prerequisite.Prerequisite.STORE_TIME;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.TopicOptions;
import io.distsync.error.NotAppliedException;
import io.distsync.error.SkippedChangesException;
import io.distsync.error.UndecodableStateException;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests that the change feed has no silent gaps and that a handle reports the status of the feed. */
abstract class FeedConformance {

    private static final byte[] MALFORMED_JSON = "{\"value\": not JSON".getBytes(StandardCharsets.UTF_8);

    abstract Nodes nodes();

    @Test
    @DisplayName("F1: a listener added during continuous writes receives every change after its first callback")
    @Representative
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
            eventually()
                    .untilAsserted(() -> assertThat(listener.changes())
                            .last()
                            .satisfies(last -> assertThat(last.value()).isEqualTo(Counter.of(600))));
            assertThat(listener.resets()).isEmpty();
            assertConsecutive(listener.changes());
        });
        handles.forEach(DistributedSync::close);
    }

    @Test
    @DisplayName("F2: after a reconnect, the missed changes arrive in order")
    @Needs(CONNECTION)
    @Representative
    void missedChangesArriveAfterReconnect() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        nodes().rival(topic, Counter.of(1));
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> listener = new Recorder<>();
            handle.onChange(Delivery.EVERY, listener);
            eventually().untilAsserted(() -> assertThat(listener.changes()).hasSize(1));
            nodes().cut(node);
            nodes().rivalBurst(topic, 200, 201);
            assertThat(handle.get()).as("last known value").isEqualTo(Counter.of(1));
            nodes().heal(node);
            eventually().untilAsserted(() -> assertThat(listener.changes()).hasSize(201));
            assertThat(listener.values())
                    .containsExactlyElementsOf(
                            LongStream.rangeClosed(1, 201).mapToObj(Counter::of).toList());
            assertThat(listener.resets()).isEmpty();
        }
    }

    @Test
    @DisplayName("F3: a listener receives one reset if the log was trimmed during a disconnect, then later changes")
    @Needs(CONNECTION)
    @Representative
    void trimDuringDisconnectCausesOneReset() {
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
            eventually().untilAsserted(() -> assertThat(every.changes()).hasSize(1));
            eventually().untilAsserted(() -> assertThat(latest.changes()).hasSize(1));
            eventually().untilAsserted(() -> assertThat(subscriber.items).hasSize(1));
            nodes().cut(node);
            nodes().rivalBurst(topic, 700, 701);
            Version last = nodes().head(topic);
            nodes().heal(node);
            eventually().untilAsserted(() -> assertThat(handle.get()).isEqualTo(Counter.of(701)));
            eventually().untilAsserted(() -> assertThat(every.resets()).hasSize(1));
            Recorder.Reset<Counter> reset = every.resets().get(0);
            assertThat(reset.from()).isEqualTo(first);
            assertThat(reset.to().isNewerThan(first)).isTrue();
            assertThat(reset.current().value()).isEqualTo(Counter.of(701));
            assertThat(reset.current().version()).isEqualTo(last);
            eventually().untilAsserted(() -> assertThat(latest.values()).endsWith(Counter.of(701)));
            assertThat(latest.resets()).isEmpty();
            eventually()
                    .untilAsserted(
                            () -> assertThat(subscriber.failure.get()).isInstanceOf(SkippedChangesException.class));

            Version next = nodes().rival(topic, Counter.of(702));
            eventually()
                    .untilAsserted(() ->
                            assertThat(every.changes()).last().isEqualTo(new Versioned<>(Counter.of(702), next, true)));
            eventually().untilAsserted(() -> assertThat(latest.values()).endsWith(Counter.of(702)));
            assertThat(every.resets()).hasSize(1);
            assertThat(subscriber.items).hasSize(1);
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
            eventually().untilAsserted(() -> assertThat(every.changes()).hasSize(1));
            eventually().untilAsserted(() -> assertThat(latest.changes()).hasSize(1));
            nodes().storeBytes(topic, "", MALFORMED_JSON);
            eventually()
                    .untilAsserted(() -> assertThat(every.errors())
                            .singleElement()
                            .satisfies(error -> assertThat(error)
                                    .isInstanceOf(UndecodableStateException.class)
                                    .hasMessageContaining(topic.name())
                                    .hasMessageContaining("2")
                                    .hasMessageNotContaining("not JSON")));
            assertThat(handle.versioned()).isEqualTo(new Versioned<>(Counter.of(1), first, true));
            Version third = nodes().rival(topic, Counter.of(3));
            eventually()
                    .untilAsserted(() ->
                            assertThat(every.changes()).last().isEqualTo(new Versioned<>(Counter.of(3), third, true)));
            eventually().untilAsserted(() -> assertThat(latest.values()).endsWith(Counter.of(3)));
            eventually()
                    .untilAsserted(
                            () -> assertThat(subscriber.failure.get()).isInstanceOf(UndecodableStateException.class));
            eventually().untilAsserted(() -> assertThat(handle.get()).isEqualTo(Counter.of(3)));
            assertThat(every.changes()).hasSize(2);
            assertThat(every.resets()).isEmpty();
            assertThat(subscriber.items)
                    .as("the publisher fails instead of skipping a change")
                    .hasSize(1);
        }
    }

    @Test
    @DisplayName("F12: a handle opened on an undecodable state is stale and receives the next valid state")
    void handleRecoversFromAnUndecodableSnapshot() throws InterruptedException {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        nodes().storeBytes(topic, "", MALFORMED_JSON);
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            Recorder<Counter> listener = new Recorder<>();
            handle.onChange(Delivery.EVERY, listener);
            awaitStale(handle);
            assertThatThrownBy(handle::get).isInstanceOf(UndecodableStateException.class);
            assertThat(handle.waitUntil(any -> true, Duration.ZERO)).isFalse();
            Version next = nodes().rival(topic, Counter.of(2));
            awaitCurrent(handle);
            eventually()
                    .untilAsserted(
                            () -> assertThat(handle.versioned()).isEqualTo(new Versioned<>(Counter.of(2), next, true)));
            eventually().untilAsserted(() -> assertThat(listener.values()).endsWith(Counter.of(2)));
        }
    }

    @Test
    @DisplayName("F12: a reset to an undecodable state also keeps the last good value")
    @Needs(CONNECTION)
    void undecodableResetKeepsTheLastGoodValue() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters().withRetention(TopicOptions.Retention.changes(256));
        Version first = nodes().rival(topic, Counter.of(1));
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> every = new Recorder<>();
            Recorder<Counter> latest = new Recorder<>();
            handle.onChange(Delivery.EVERY, every);
            handle.onChange(Delivery.LATEST, latest);
            eventually().untilAsserted(() -> assertThat(every.changes()).hasSize(1));
            eventually().untilAsserted(() -> assertThat(latest.changes()).hasSize(1));
            nodes().cut(node);
            nodes().rivalBurst(topic, 700, 701);
            nodes().storeBytes(topic, "", MALFORMED_JSON);
            nodes().heal(node);
            eventually().untilAsserted(() -> {
                assertThat(every.resets())
                        .singleElement()
                        .satisfies(reset ->
                                assertThat(reset.current()).isEqualTo(new Versioned<>(Counter.of(1), first, true)));
                assertThat(every.errors()).hasSize(1);
            });
            assertThat(handle.get()).isEqualTo(Counter.of(1));
            assertThat(handle.status().isCurrent()).isFalse();
            nodes().rival(topic, Counter.of(800));
            eventually()
                    .untilAsserted(() -> assertThat(latest.values()).containsExactly(Counter.of(1), Counter.of(800)));
            awaitCurrent(handle);
            assertThat(handle.get()).isEqualTo(Counter.of(800));
        }
    }

    @Test
    @DisplayName("F14: a commit after a long idle period is delivered")
    @Needs(STORE_TIME)
    void commitAfterALongIdlePeriodArrives() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        node.send(topic, Counter.of(1));
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> listener = new Recorder<>();
            handle.onChange(Delivery.EVERY, listener);
            eventually().untilAsserted(() -> assertThat(listener.changes()).hasSize(1));
            nodes().advance(Duration.ofDays(3));
            nodes().rival(topic, Counter.of(2));
            eventually()
                    .untilAsserted(() -> assertThat(listener.values()).containsExactly(Counter.of(1), Counter.of(2)));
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
            awaitCurrent(handleOne);
            Versioned<Counter> first = one.send(topic, Counter.of(1));
            eventually().untilAsserted(() -> assertThat(handleTwo.versioned()).isEqualTo(first));
            one.close();
            Versioned<Counter> second = two.optimisticUpdate(topic, state -> state.plus(1));
            eventually().untilAsserted(() -> assertThat(listener.changes()).containsExactly(first, second));
            assertThat(handleOne.get()).isEqualTo(Counter.of(1));
        }
    }

    @Test
    @DisplayName("F17: the status is stale during an outage, reports its start time and becomes current afterwards")
    @Needs(CONNECTION)
    void statusReflectsTheConnection() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        nodes().rival(topic, Counter.of(1));
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            eventually()
                    .untilAsserted(() -> assertThat(node.status().notCurrent()).isEmpty());
            nodes().cut(node);
            eventually().untilAsserted(() -> assertThat(handle.status()).isInstanceOf(FeedStatus.Stale.class));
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
            eventually()
                    .untilAsserted(() -> assertThat(node.status().notCurrent()).isEmpty());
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
                assertThatThrownBy(after::get).isInstanceOf(UndecodableStateException.class);
                assertThat(before.get()).isEqualTo(Counter.of(1));
                for (SyncService node : List.of(running, started)) {
                    assertThat(node.status().notCurrent())
                            .extracting(SyncStatus.TopicStatus::name)
                            .containsExactly(topic.name());
                }
                FeedStatus since = after.status();
                nodes().storeBytes(topic, "", MALFORMED_JSON);
                eventually()
                        .untilAsserted(() -> assertThat(
                                        started.status().topics().get(0).position())
                                .isEqualTo(nodes().head(topic)));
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
    @DisplayName("F17: a handle opened during an outage is not current, and fails its reads until it has loaded")
    @Needs(CONNECTION)
    void handleOpenedDuringOutageIsNotCurrent() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        nodes().rival(topic, Counter.of(5));
        nodes().cut(node);
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            Recorder<Counter> listener = new Recorder<>();
            handle.onChange(Delivery.EVERY, listener);
            assertThat(handle.status().isCurrent()).isFalse();
            assertThatThrownBy(handle::get).isInstanceOf(NotAppliedException.class);
            nodes().heal(node);
            awaitCurrent(handle);
            assertThat(handle.get()).isEqualTo(Counter.of(5));
            eventually()
                    .untilAsserted(() -> assertThat(listener.resets())
                            .extracting(reset -> reset.current().value())
                            .containsExactly(Counter.of(5)));
        }
    }
}
