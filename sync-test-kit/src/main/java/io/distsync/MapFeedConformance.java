package io.distsync;

import static io.distsync.Nodes.awaitCurrent;
import static io.distsync.Nodes.listeners;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.FeedState;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.Scope;
import io.distsync.backend.TopicOptions;
import io.distsync.error.ServiceClosedException;
import io.distsync.error.UndecodableStateException;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests the subscriptions of a {@link SyncMap}, including resets, errors and closing. */
abstract class MapFeedConformance {

    abstract Nodes nodes();

    @Test
    @DisplayName("API: the single state of a topic is its entry with the empty key")
    void singleStateIsTheEmptyKey() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        SyncMap<Counter> map = node.map(topic);
        Versioned<Counter> sent = node.send(topic, Counter.of(1));
        assertThat(map.get("")).contains(sent);
        Versioned<Counter> put = map.put("", Counter.of(2));
        assertThat(node.fetchLatest(topic)).contains(put);
        map.put("other", Counter.of(3));
        assertThat(node.fetchLatest(topic)).contains(put);
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            Recorder<Counter> listener = new Recorder<>();
            handle.onChange(Delivery.EVERY, listener);
            map.put("other", Counter.of(4));
            Versioned<Counter> last = map.put("", Counter.of(5));
            eventually()
                    .untilAsserted(() -> assertThat(listener.changes()).last().isEqualTo(last));
            assertThat(listener.values()).doesNotContain(Counter.of(4), Counter.of(3));
            assertThat(handle.versioned()).isEqualTo(last);
        }
    }

    @Test
    @DisplayName("API: a log subscription delivers every change from the start or after a given position")
    @Representative
    void logSubscriptionDeliversEveryChange() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (SyncMap<Counter> map = node.map(topic)) {
            List<Version> versions = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                versions.add(map.put("key" + i % 2, Counter.of(i)).version());
            }
            MapRecorder<Counter> whole = new MapRecorder<>();
            MapRecorder<Counter> tail = new MapRecorder<>();
            map.follow(Scope.log(), Version.ABSENT, whole);
            map.follow(Scope.log(), versions.get(6), tail);
            versions.add(map.put("key", Counter.of(10)).version());
            eventually().untilAsserted(() -> assertThat(whole.versions()).isEqualTo(versions));
            eventually().untilAsserted(() -> assertThat(tail.versions()).isEqualTo(versions.subList(7, 11)));
            assertThat(whole.snapshots()).isEmpty();
            eventually().untilAsserted(() -> assertThat(whole.states()).endsWith(FeedState.CURRENT));
        }
    }

    @Test
    @DisplayName("F3: a log subscription from a trimmed position delivers one reset and then continues")
    void logSubscriptionFromATrimmedPositionIsReset() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters().withRetention(TopicOptions.Retention.changes(256));
        Version first = nodes().rival(topic, Counter.of(0));
        nodes().rivalBurst(topic, 1_000, 1_000);
        try (SyncMap<Counter> map = node.map(topic)) {
            MapRecorder<Counter> listener = new MapRecorder<>();
            map.follow(Scope.log(), first, listener);
            Version last = nodes().rival(topic, Counter.of(2_000));
            eventually().untilAsserted(() -> assertThat(listener.versions()).endsWith(last));
            assertThat(listener.resets()).hasSize(1);
            assertThat(listener.resets().get(0)).isEqualTo(first);
            assertThat(listener.versions()).isSorted();
        }
    }

    @Test
    @DisplayName("F9: a map listener that overflows its buffer receives one reset and then converges")
    void slowMapListenersOverflow() {
        SyncService node = nodes().open(builder -> builder.listenerBuffer(256));
        Topic<Counter> topic = nodes().counters();
        try (SyncMap<Counter> map = node.map(topic);
                MapReplica<Counter> replica = map.replica()) {
            SlowRecorder onReplica = new SlowRecorder(nodes().gate());
            SlowRecorder onEntries = new SlowRecorder(nodes().gate());
            SlowRecorder onLog = new SlowRecorder(nodes().gate());
            List<SlowRecorder> all = List.of(onReplica, onEntries, onLog);
            replica.onChange(onReplica);
            map.follow(Scope.entries(), Version.ABSENT, onEntries);
            map.follow(Scope.log(), Version.ABSENT, onLog);
            awaitCurrent(replica);
            awaitCurrent(onEntries);
            map.put("key1", Counter.of(0));
            all.forEach(listener -> listener.gate.awaitArrival());
            for (int i = 1; i <= 1_000; i++) {
                map.put("key" + i % 3, Counter.of(i));
            }
            eventually()
                    .untilAsserted(
                            () -> assertThat(listeners(node)).hasSize(3).allMatch(listener -> listener.lag() >= 1_000));
            all.forEach(listener -> listener.gate.open());
            eventually().untilAsserted(() -> {
                assertThat(all)
                        .allSatisfy(listener -> assertThat(listener.resets()).hasSize(1));
                // A later snapshot would include the next writes.
                assertThat(onReplica.snapshots()).hasSize(2);
                assertThat(onEntries.snapshots()).hasSize(2);
            });
            map.remove("key0");
            Version head = map.put("last", Counter.of(1_001)).version();
            Map<String, Versioned<Counter>> expected = replica.entries();
            assertThat(expected).containsOnlyKeys("key1", "key2", "last");
            for (SlowRecorder listener : all) {
                eventually().untilAsserted(() -> assertThat(listener.versions()).endsWith(head));
                assertThat(listener.resets()).hasSize(1);
                assertThat(listener.versions()).isSorted().doesNotHaveDuplicates();
            }
            assertThat(onReplica.entries()).isEqualTo(expected);
            assertThat(onEntries.entries()).isEqualTo(expected);
            assertThat(onLog.snapshots()).isEmpty();
        }
    }

    @Test
    @DisplayName("F12: an undecodable entry is reported, and the other entries are delivered")
    void undecodableEntryIsReported() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        byte[] malformed = "secret stuff".getBytes(StandardCharsets.UTF_8);
        try (SyncMap<Counter> map = node.map(topic);
                MapReplica<Counter> replica = map.replica()) {
            MapRecorder<Counter> listener = new MapRecorder<>();
            replica.onChange(listener);
            map.put("bad", Counter.of(1));
            map.put("good", Counter.of(1));
            nodes().storeBytes(topic, "bad", malformed);
            map.put("good", Counter.of(2));
            eventually()
                    .untilAsserted(
                            () -> assertThat(replica.get("good").orElseThrow().value())
                                    .isEqualTo(Counter.of(2)));
            eventually()
                    .untilAsserted(() -> assertThat(listener.errors())
                            .singleElement()
                            .satisfies(error -> assertThat(error)
                                    .isInstanceOf(UndecodableStateException.class)
                                    .hasMessageContaining(topic.name())
                                    .hasMessageNotContaining("secret")));
            eventually().untilAsserted(() -> assertThat(listener.value("good")).isEqualTo(Counter.of(2)));
            assertThatThrownBy(() -> map.get("bad")).isInstanceOf(UndecodableStateException.class);
            assertThatThrownBy(() -> map.update("bad", state -> state.plus(1)))
                    .isInstanceOf(UndecodableStateException.class);
            assertThat(map.update("good", state -> state.plus(1)).value()).isEqualTo(Counter.of(3));
            assertThat(nodes().storedBytes(topic, "bad")).isEqualTo(malformed);
            assertThat(replica.get("bad").orElseThrow().value())
                    .as("the last good value")
                    .isEqualTo(Counter.of(1));
            assertThat(replica.status().isCurrent()).isFalse();
            map.put("bad", Counter.of(5));
            eventually()
                    .untilAsserted(() ->
                            assertThat(replica.get("bad").orElseThrow().value()).isEqualTo(Counter.of(5)));
            awaitCurrent(replica);
        }
    }

    @Test
    @DisplayName("F12: a snapshot with many undecodable entries reports them and delivers the other entries")
    void undecodableSnapshotEntriesAreReported() {
        int buffer = 256;
        SyncService node = nodes().open(builder -> builder.listenerBuffer(buffer));
        Topic<Counter> topic = nodes().counters();
        for (int i = 0; i < 2; i++) {
            Mutation[] malformed = new Mutation[buffer];
            for (int j = 0; j < buffer; j++) {
                malformed[j] = Mutation.put("bad" + i + "-" + j, Payload.ofBytes(new byte[] {'?'}));
            }
            nodes().commit(topic, List.of(), malformed);
        }
        nodes().rival(topic, "good", Counter.of(1));
        try (SyncMap<Counter> map = node.map(topic);
                MapReplica<Counter> replica = map.replica()) {
            MapRecorder<Counter> onEntries = new MapRecorder<>();
            map.follow(Scope.entries(), Version.ABSENT, onEntries);
            awaitCurrent(onEntries);
            assertThat(onEntries.entries()).containsOnlyKeys("good");
            assertThat(onEntries.errors()).isNotEmpty().hasOnlyElementsOfType(UndecodableStateException.class);
            assertThat(onEntries.resets()).isEmpty();
            assertThat(onEntries.snapshots()).hasSize(1);
            assertThat(replica.get("good")).isPresent();
            assertThat(replica.size()).isEqualTo(2 * buffer + 1);
            assertThat(replica.status().isCurrent()).isFalse();
        }
    }

    @Test
    @DisplayName("F7: a map listener that throws receives the exception in onError and all later changes")
    void throwingMapListenerReceivesLaterChanges() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        IllegalStateException thrown = new IllegalStateException("mine");
        try (SyncMap<Counter> map = node.map(topic);
                MapReplica<Counter> replica = map.replica()) {
            MapRecorder<Counter> throwing = new MapRecorder<>() {
                @Override
                public synchronized void onChanges(List<MapChange<Counter>> changes) {
                    super.onChanges(changes);
                    throw thrown;
                }
            };
            MapRecorder<Counter> healthy = new MapRecorder<>();
            replica.onChange(throwing);
            replica.onChange(healthy);
            awaitCurrent(replica);
            for (int i = 0; i < 5; i++) {
                map.put("key", Counter.of(i));
            }
            eventually().untilAsserted(() -> assertThat(throwing.changes()).hasSize(5));
            eventually().untilAsserted(() -> assertThat(healthy.changes()).hasSize(5));
            eventually()
                    .untilAsserted(
                            () -> assertThat(throwing.errors()).hasSize(5).allMatch(error -> error == thrown));
        }
    }

    @Test
    @DisplayName("API: a keys-only log delivers the changed keys, and reads return the values")
    void keysOnlyLogDeliversKeysWithoutValues() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters().withKeysOnlyLog();
        try (SyncMap<Counter> map = node.map(topic)) {
            MapRecorder<Counter> listener = new MapRecorder<>();
            map.follow(Scope.log(), Version.ABSENT, listener);
            Versioned<Counter> put = map.put("key", Counter.of(1));
            map.remove("key");
            map.put("key", Counter.of(2));
            eventually().untilAsserted(() -> assertThat(listener.changes()).hasSize(3));
            MapChange<Counter> change = listener.changes().get(0);
            assertThat(change.key()).isEqualTo("key");
            assertThat(change.versioned().version()).isEqualTo(put.version());
            assertThat(change.versioned().value()).isNull();
            assertThat(change.versioned().present()).isTrue();
            assertThat(map.get("key").orElseThrow().value()).isEqualTo(Counter.of(2));
        }
    }

    @Test
    @DisplayName("API: closing a map ends its replicas, subscriptions and operations but keeps the topic")
    void closingAMapKeepsTheTopic() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        SyncMap<Counter> map = node.map(topic);
        SyncMap<Counter> other = node.map(topic);
        MapReplica<Counter> replica = map.replica();
        MapRecorder<Counter> onReplica = new MapRecorder<>();
        MapRecorder<Counter> onSubscription = new MapRecorder<>();
        replica.onChange(onReplica);
        map.follow(Scope.entries(), Version.ABSENT, onSubscription);
        awaitCurrent(replica);
        awaitCurrent(onSubscription);
        map.put("key", Counter.of(1));
        eventually().untilAsserted(() -> assertThat(onReplica.changes()).hasSize(1));
        eventually().untilAsserted(() -> assertThat(onSubscription.entries()).hasSize(1));
        map.close();
        map.close();
        assertThatThrownBy(() -> map.update("key", state -> state.plus(1))).isInstanceOf(ServiceClosedException.class);
        assertThatThrownBy(() -> map.put("key", Counter.of(9))).isInstanceOf(ServiceClosedException.class);
        assertThatThrownBy(() -> map.get("key")).isInstanceOf(ServiceClosedException.class);
        other.put("key", Counter.of(2));
        assertThat(replica.get("key").orElseThrow().value()).isEqualTo(Counter.of(1));
        assertThat(replica.status().isCurrent()).isFalse();
        assertThat(onReplica.changes()).hasSize(1);
        assertThat(node.status().followedTopics()).isZero();
        assertThat(other.get("key").orElseThrow().value()).isEqualTo(Counter.of(2));
    }

    /** A recorder that blocks in its first {@code onChanges} call until the gate opens. */
    private static final class SlowRecorder extends MapRecorder<Counter> {

        private final Gate gate;

        SlowRecorder(Gate gate) {
            this.gate = gate;
        }

        @Override
        public synchronized void onChanges(List<MapChange<Counter>> changes) {
            gate.pass();
            super.onChanges(changes);
        }
    }
}
