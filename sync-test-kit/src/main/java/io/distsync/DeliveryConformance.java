package io.distsync;

import static io.distsync.Nodes.awaitCurrent;
import static io.distsync.Nodes.listeners;
import static io.distsync.Recorder.assertConsecutive;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.FeedState;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests which states listeners and publishers receive, and in which order. */
abstract class DeliveryConformance {

    abstract Nodes nodes();

    @Test
    @DisplayName("F21: the changes of one commit are published together")
    @Representative
    void commitIsPublishedTogether() {
        SyncService node = nodes().open();
        SyncService other = nodes().open();
        Topic<Counter> topic = nodes().counters();
        SyncMap<Counter> writer = other.map(topic);
        ConcurrentLinkedQueue<List<MapChange<Counter>>> commits = new ConcurrentLinkedQueue<>();
        AtomicBoolean stop = new AtomicBoolean();
        try (SyncMap<Counter> map = node.map(topic);
                MapReplica<Counter> replica = map.replica()) {
            eventually()
                    .untilAsserted(
                            () -> assertThat(replica.status().isCurrent()).isTrue());
            replica.onChange(new MapListener<>() {
                @Override
                public void onChanges(List<MapChange<Counter>> changes) {
                    commits.add(changes);
                }
            });
            AtomicInteger reads = new AtomicInteger();
            Together.Running<Integer> reading = Together.start("reading", () -> {
                while (!stop.get()) {
                    var entries = replica.entries();
                    assertThat(entries.size()).isIn(0, 2);
                    assertThat(entries.values().stream().map(Versioned::value).distinct())
                            .hasSizeLessThanOrEqualTo(1);
                    reads.incrementAndGet();
                }
                return reads.get();
            });
            eventually().untilAsserted(() -> assertThat(reads).hasPositiveValue());
            for (int i = 1; i <= 200; i++) {
                Counter value = Counter.of(i);
                writer.commit(commit -> commit.put("a", value).put("b", value));
            }
            eventually().untilAsserted(() -> assertThat(replica.version()).isEqualTo(nodes().head(topic)));
            stop.set(true);
            assertThat(reading.result()).isPositive();
            eventually().untilAsserted(() -> assertThat(commits).hasSize(200));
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
            eventually()
                    .untilAsserted(() ->
                            assertThat(feed).hasValue(FeedState.CURRENT)); // keeps the first put out of the snapshot
            Versioned<Counter> one = map.put("mine", Counter.of(1));
            map.put("other", Counter.of(2));
            Versioned<Counter> two = map.put("mine", Counter.of(3));
            eventually().untilAsserted(() -> assertThat(seen).hasSize(2));
            assertThat(seen).extracting(MapChange::key).containsOnly("mine");
            assertThat(seen).extracting(MapChange::versioned).containsExactly(one, two);
            assertThat(seen).extracting(MapChange::previous).containsExactly(Version.ABSENT, one.version());
            keySubscription.close();
        }
    }

    @Test
    @DisplayName("API: a new listener first receives the current state, if there is one")
    @Representative
    void newListenerReceivesTheCurrentState() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> onAbsent = new Recorder<>();
            handle.onChange(Delivery.EVERY, onAbsent);
            Versioned<Counter> first = node.send(topic, Counter.of(1));
            Versioned<Counter> second = node.send(topic, Counter.of(2));
            eventually().untilAsserted(() -> assertThat(onAbsent.changes()).containsExactly(first, second));
            for (Delivery delivery : Delivery.values()) {
                Recorder<Counter> onPresent = new Recorder<>();
                handle.onChange(delivery, onPresent);
                eventually().untilAsserted(() -> assertThat(onPresent.changes()).containsExactly(second));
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
                Versioned<Counter> deletion = new Versioned<>(Counter.ZERO, nodes().head(topic), false);
                eventually()
                        .untilAsserted(
                                () -> assertThat(delivered.changes()).last().isEqualTo(deletion));
                Recorder<Counter> listener = new Recorder<>();
                Subscription subscription = handle.onChange(delivery, listener);
                Versioned<Counter> written = node.send(topic, Counter.of(2));
                eventually()
                        .untilAsserted(
                                () -> assertThat(listener.changes()).last().isEqualTo(written));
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
            eventually()
                    .untilAsserted(() -> assertThat(listener.changes())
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
            eventually()
                    .untilAsserted(
                            () -> assertThat(every.calls() + latest.calls()).isEqualTo(2));
            for (int i = 2; i <= 100; i++) {
                node.send(topic, Counter.of(i));
            }
            eventually().untilAsserted(() -> assertThat(free.values()).hasSize(100));
            gate.open();
            eventually()
                    .untilAsserted(() -> assertThat(every.values())
                            .containsExactlyElementsOf(LongStream.rangeClosed(1, 100)
                                    .mapToObj(Counter::of)
                                    .toList()));
            eventually()
                    .untilAsserted(() -> assertThat(latest.values()).containsExactly(Counter.of(1), Counter.of(100)));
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
            eventually().untilAsserted(() -> assertThat(listener.values()).endsWith(Counter.of(50)));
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
                eventually().untilAsserted(() -> assertThat(listener.changes()).isEqualTo(written));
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
            eventually().untilAsserted(() -> assertThat(delivered).hasSize(200));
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
            eventually().untilAsserted(() -> assertThat(delivered).hasValue(200));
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
            eventually().untilAsserted(() -> assertThat(subscriber.items).containsExactly(first, second));
            subscriber.request(1);
            eventually().untilAsserted(() -> assertThat(subscriber.items).containsExactly(first, second, third));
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
        eventually().untilAsserted(() -> assertThat(subscriber.items).hasSize(1));
        eventually().untilAsserted(() -> assertThat(cancelled.items).hasSize(1));
        cancelled.cancel();
        eventually().untilAsserted(() -> assertThat(listeners(node)).hasSizeLessThanOrEqualTo(1));
        node.send(topic, Counter.of(2));
        eventually().untilAsserted(() -> assertThat(subscriber.items).hasSize(2));
        handle.close();
        eventually().untilAsserted(() -> assertThat(subscriber.completed).isTrue());
        assertThat(cancelled.items).hasSize(1);
        assertThat(cancelled.completed).isFalse();
    }
}
