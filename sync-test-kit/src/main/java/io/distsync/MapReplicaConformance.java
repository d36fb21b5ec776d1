package io.distsync;

import static io.distsync.Nodes.awaitCurrent;
import static io.distsync.testsupport.prerequisite.Prerequisite.FEED_DELAY;
import static io.distsync.testsupport.prerequisite.Prerequisite.STORE_TIME;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change;
import io.distsync.backend.Lease;
import io.distsync.backend.Subscription;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests the contents and the listeners of a {@link MapReplica}. */
abstract class MapReplicaConformance {

    abstract Nodes nodes();

    @Test
    @DisplayName("S45: the map of a replica decodes only the values that it returns")
    void mapOfAReplicaIsLazy() {
        SyncMap<Decoded> map = nodes().open().map(Topic.of(nodes().newName(), Decoded.class));
        List<String> keys = IntStream.range(100, 200).mapToObj(i -> "k" + i).toList();
        map.putAll(keys.stream().collect(Collectors.toMap(key -> key, key -> new Decoded())));
        Map<String, Decoded> view = map.replica().asMap();
        map.put("", new Decoded());
        map.remove("k100");
        assertThat(view.size()).isEqualTo(100);
        Decoded.COUNT.set(0L);

        assertThat(List.of(view.containsKey("k150"), view.containsKey(""), view.containsKey("k100")))
                .containsExactly(true, true, false);
        assertThat(view.keySet()).startsWith("").endsWith(keys.subList(1, 100).toArray(String[]::new));
        assertThat(Decoded.COUNT.get()).isZero();
        assertThat(view.values().iterator().next()).isNotNull();
        assertThat(view.entrySet().stream().findFirst()).isPresent();
        assertThat(Decoded.COUNT.get()).isEqualTo(2);
    }

    /** A bean, of which each reader receives a copy. It counts the copies of each thread. */
    static final class Decoded {
        static final ThreadLocal<Long> COUNT = ThreadLocal.withInitial(() -> 0L);

        public int number;

        Decoded() {
            COUNT.set(COUNT.get() + 1);
        }
    }

    @Test
    @DisplayName("F8: a blocked listener does not delay the renewal of leases")
    @Needs(STORE_TIME)
    void blockedListenerDoesNotDelayRenewals() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Gate gate = nodes().gate();
        SyncMap<Counter> map = node.map(topic);
        Duration ttl = Duration.ofSeconds(10);
        try (MapReplica<Counter> replica = map.replica()) {
            replica.onChange(new MapRecorder<>() {
                @Override
                public synchronized void onChanges(List<MapChange<Counter>> changes) {
                    gate.pass();
                }
            });
            awaitCurrent(replica);
            map.put("leased", Counter.of(1), LeaseOptions.lease("id", ttl));
            gate.awaitArrival();
            for (int i = 0; i < 7; i++) {
                nodes().advance(Duration.ofSeconds(8));
                assertThat(map.keepAlive(List.of(new Lease(topic.name(), "leased", "id"))))
                        .isEmpty();
            }
            assertThat(map.get("leased")).isPresent();
            gate.open();
        }
    }

    @Test
    @DisplayName("API: a new listener of a replica receives the entries without waiting for a change")
    void newListenerReceivesTheEntriesImmediately() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (SyncMap<Counter> map = node.map(topic);
                MapReplica<Counter> replica = map.replica()) {
            map.put("before", Counter.of(1));
            awaitCurrent(replica);
            for (int i = 0; i < 2; i++) {
                MapRecorder<Counter> listener = new MapRecorder<>();
                replica.onChange(listener);
                eventually().untilAsserted(() -> assertThat(listener.entries()).containsOnlyKeys("before"));
            }
        }
    }

    @Test
    @DisplayName("API: adding a listener to a replica does not send the snapshot to the other listeners again")
    void onlyTheNewListenerReceivesTheEntries() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (SyncMap<Counter> map = node.map(topic);
                MapReplica<Counter> replica = map.replica()) {
            map.commit(commit -> commit.put("a", Counter.of(1)).put("b", Counter.of(2)));
            eventually().untilAsserted(() -> assertThat(replica.version()).isEqualTo(nodes().head(topic)));
            awaitCurrent(replica);
            List<MapRecorder<Counter>> listeners = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                MapRecorder<Counter> listener = new MapRecorder<>();
                listeners.add(listener);
                replica.onChange(listener);
            }
            Version last = map.put("a", Counter.of(3)).version();
            for (MapRecorder<Counter> listener : listeners) {
                eventually().untilAsserted(() -> assertThat(listener.versions()).containsExactly(last));
                assertThat(listener.snapshots())
                        .singleElement()
                        .satisfies(entries -> assertThat(entries)
                                .extracting(MapEntry::value)
                                .containsExactly(Counter.of(1), Counter.of(2)));
            }
        }
    }

    @Test
    @DisplayName("API: a replica reflects the writes of every node and serves reads without I/O")
    void replicaReflectsAllWrites() {
        SyncService node = nodes().open();
        SyncService other = nodes().open();
        Topic<Counter> topic = nodes().counters();
        other.map(topic).put("before", Counter.of(1));
        try (SyncMap<Counter> map = node.map(topic);
                MapReplica<Counter> replica = map.replica()) {
            eventually()
                    .untilAsserted(
                            () -> assertThat(replica.status().isCurrent()).isTrue());
            assertThat(replica.get("before").orElseThrow().value()).isEqualTo(Counter.of(1));
            assertThat(replica.get("missing")).isEmpty();
            other.map(topic).put("after", Counter.of(2));
            other.map(topic).remove("before");
            Version head = nodes().head(topic);
            eventually().untilAsserted(() -> assertThat(replica.version()).isEqualTo(head));
            assertThat(replica.entries()).containsOnlyKeys("after");
            Map<String, Versioned<Counter>> copy = replica.entries();
            map.put("later", Counter.of(3));
            assertThat(copy).as("the copy does not reflect later writes").containsOnlyKeys("after");
        }
    }

    @Test
    @DisplayName("API: a replica reflects every write that its node has acknowledged")
    void replicaReadsItsOwnWrites() {
        SyncService node = nodes().open();
        SyncService other = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (SyncMap<Counter> map = node.map(topic);
                MapReplica<Counter> replica = map.replica()) {
            for (int i = 0; i < 50; i++) {
                String key = "key" + i % 7;
                other.map(topic).put("noise", Counter.of(i));
                Versioned<Counter> put = map.put(key, Counter.of(i));
                assertThat(replica.get(key)).contains(put);
                Versioned<Counter> updated = map.update(key, state -> state.plus(1));
                assertThat(replica.get(key)).contains(updated);
                if (i % 10 == 0) {
                    map.remove(key);
                    assertThat(replica.get(key)).isEmpty();
                }
            }
            map.commit(commit -> commit.put("x", Counter.of(1)).put("y", Counter.of(2)));
            assertThat(replica.get("x")).isPresent();
            assertThat(replica.get("y")).isPresent();
        }
    }

    @Test
    @DisplayName("API: a replica reflects the writes of its node even while the feed lags behind")
    @Needs(FEED_DELAY)
    void replicaReadsItsOwnWritesWhileTheFeedLags() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        try (SyncMap<Counter> map = node.map(topic);
                MapReplica<Counter> replica = map.replica()) {
            map.put("a", Counter.of(0));
            eventually()
                    .untilAsserted(
                            () -> assertThat(replica.status().isCurrent()).isTrue());
            nodes().holdFeeds(node);
            nodes().rival(topic, "b", Counter.of(1));
            Versioned<Counter> put = map.put("a", Counter.of(2));
            assertThat(replica.get("a")).contains(put);
            map.remove("a");
            assertThat(replica.get("a")).isEmpty();
            nodes().releaseFeeds(node);
            eventually().untilAsserted(() -> assertThat(replica.version()).isEqualTo(nodes().head(topic)));
            assertThat(replica.entries()).containsOnlyKeys("b");
        }
    }

    @Test
    @DisplayName("API: a listener of a replica receives a snapshot and then every change")
    @Representative
    void replicaListenerReceivesSnapshotThenChanges() {
        SyncService node = nodes().open();
        SyncService other = nodes().open();
        Topic<Counter> topic = nodes().counters();
        SyncMap<Counter> writer = other.map(topic);
        writer.put("a", Counter.of(1));
        writer.put("b", Counter.of(2), LeaseOptions.lease("lease", Duration.ofMinutes(10)));
        try (SyncMap<Counter> map = node.map(topic);
                MapReplica<Counter> replica = map.replica()) {
            eventually()
                    .untilAsserted(
                            () -> assertThat(replica.status().isCurrent()).isTrue());
            MapRecorder<Counter> listener = new MapRecorder<>();
            Subscription subscription = replica.onChange(listener);
            Together.run(2, thread -> {
                for (int i = 0; i < 50; i++) {
                    writer.put("c" + thread, Counter.of(i));
                }
            });
            writer.remove("a");
            eventually().untilAsserted(() -> assertThat(listener.entries()).isEqualTo(replica.entries()));
            eventually().untilAsserted(() -> assertThat(replica.version()).isEqualTo(nodes().head(topic)));
            eventually().untilAsserted(() -> assertThat(listener.entries()).containsOnlyKeys("b", "c0", "c1"));
            assertThat(listener.snapshots()).singleElement().satisfies(snapshot -> {
                assertThat(snapshot).extracting(MapEntry::key).contains("a", "b");
            });
            assertThat(listener.changes())
                    .extracting(change -> change.versioned().version())
                    .isSorted();
            assertThat(listener.changes()).last().satisfies(last -> {
                assertThat(last.cause()).isEqualTo(Change.Cause.DELETE);
                assertThat(last.key()).isEqualTo("a");
                assertThat(last.versioned().present()).isFalse();
            });
            subscription.close();
            int delivered = listener.changes().size();
            writer.put("d", Counter.of(1));
            assertThat(listener.changes()).hasSize(delivered);
        }
    }
}
