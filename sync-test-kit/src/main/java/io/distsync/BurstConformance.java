package io.distsync;

import static io.distsync.Nodes.awaitCurrent;
import static io.distsync.testsupport.prerequisite.Prerequisite.STORE_TIME;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Change.Cause;
import io.distsync.backend.Scope;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.error.RejectedException;
import io.distsync.internal.concurrent.MemoryBudget;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests listeners with maps and bursts that exceed a page, the default log and the buffer of the node. */
abstract class BurstConformance {

    private static final int BURST = 3_000;
    private static final int SMALL_BUDGET = 20_000;

    abstract Nodes nodes();

    @Test
    @DisplayName("F33: listeners that start beside traffic load once, and receive each later change")
    void listenersThatStartBesideTrafficLoadOnce() {
        SyncService node = nodes().open();
        Topic<Counter> topic = nodes().counters();
        nodes().fill(topic, "key", 5_000);
        SyncMap<Counter> map = node.map(topic);
        SyncMap<Counter> writer = nodes().open().map(topic);
        Gate gate = nodes().gate();
        Queue<MapChange<Counter>> received = new ConcurrentLinkedQueue<>();
        MapRecorder<Counter> onSnapshots = new MapRecorder<>() {
            @Override
            public synchronized void onSnapshot(List<MapEntry<Counter>> snapshot, Version head) {
                gate.pass();
                super.onSnapshot(snapshot, head);
            }
        };

        map.follow(Scope.entries(), Version.ABSENT, onSnapshots);
        map.follow(Scope.entries(), Version.ABSENT, changes -> {
            gate.pass();
            received.addAll(changes);
        });
        while (!gate.isReached()) {
            writer.put("early", Counter.ZERO);
        }
        eventually().until(() -> node.status().notCurrent().isEmpty());
        List<Version> written = IntStream.range(0, 1_200)
                .mapToObj(i -> writer.put("key" + i * 4, Counter.of(-i)).version())
                .toList();
        gate.open();

        eventually().untilAsserted(() -> {
            assertThat(received.stream()
                            .map(change -> change.versioned().version())
                            .toList())
                    .endsWith(written.toArray(Version[]::new));
            assertThat(onSnapshots.versions()).endsWith(written.toArray(Version[]::new));
        });
        assertThat(onSnapshots.snapshots()).hasSize(1);
        assertThat(received.stream()
                        .map(MapChange::key)
                        .filter(key -> key.startsWith("key"))
                        .distinct()
                        .count())
                .isEqualTo(5_000);
        assertThat(Nodes.listeners(node)).hasSize(2).allMatch(listener -> listener.resets() == 0);
    }

    @Test
    @DisplayName("F34: entries that expire together reach a slow listener as expiries")
    @Needs(STORE_TIME)
    @Representative
    void entriesThatExpireTogetherArriveAsExpiries() {
        SyncService node = nodes().open();
        SyncMap<Counter> map = node.map(nodes().counters());
        LeaseOptions hour = LeaseOptions.ttl(Duration.ofHours(1));
        IntStream.range(0, BURST)
                .mapToObj(i -> map.putAsync("seat" + i, Counter.ZERO, hour))
                .toList()
                .forEach(Nodes::join);
        Gate gate = nodes().gate();
        Queue<Cause> removals = new ConcurrentLinkedQueue<>();
        map.follow(Scope.entries(), Version.ABSENT, changes -> {
            gate.pass();
            changes.stream()
                    .map(MapChange::cause)
                    .filter(cause -> cause != Cause.WRITE)
                    .forEach(removals::add);
        });
        gate.awaitArrival();

        nodes().advance(Duration.ofHours(2));
        eventually()
                .until(() -> Nodes.join(nodes().rawRead(map.topic())).entries().isEmpty());
        gate.open();

        eventually().until(() -> removals.size() == BURST);
        assertThat(Set.copyOf(removals)).containsExactly(Cause.EXPIRED);
    }

    @Test
    @DisplayName("F34: listeners that overflow the node's buffer continue from the log")
    void listenersThatOverflowTheBufferContinueFromTheLog() {
        SyncService node = nodes().open();
        MemoryBudget budget = nodes().budgetOf(node);
        budget.setLimit(SMALL_BUDGET);
        Topic<Counter> topic = nodes().counters().withRetention(Retention.everything());
        SyncMap<Counter> map = node.map(topic);
        Version start = map.put("", Counter.ZERO).version();
        Gate gate = nodes().gate();
        Queue<Version> ofEntries = new ConcurrentLinkedQueue<>();
        Queue<Version> ofLog = new ConcurrentLinkedQueue<>();
        Recorder<Counter> ofState = new Recorder<>(change -> gate.pass());
        FlowRecorder<Counter> subscriber = new FlowRecorder<>(1);
        DistributedSync<Counter> handle = node.sync(topic);
        handle.onChange(Delivery.EVERY, ofState);
        handle.publisher().subscribe(subscriber);
        map.follow(Scope.entries(), Version.ABSENT, blocked(gate, ofEntries));
        map.follow(Scope.log(), start, blocked(gate, ofLog));

        nodes().rivalBurst(topic, BURST, BURST);
        nodes().awaitFeed(node, topic);
        eventually().untilAsserted(() -> assertThat(budget.used()).isLessThan(10L * SMALL_BUDGET));
        gate.open();
        subscriber.request(Long.MAX_VALUE);

        List<Version> all =
                nodes().log(topic).stream().map(change -> change.version()).toList();
        eventually().untilAsserted(() -> {
            assertThat(List.copyOf(ofEntries)).isEqualTo(all);
            assertThat(List.copyOf(ofLog)).isEqualTo(all.subList(1, all.size()));
            assertThat(ofState.changes().stream().map(Versioned::version).toList())
                    .isEqualTo(all);
            assertThat(subscriber.items.stream().map(Versioned::version).toList())
                    .isEqualTo(all);
            assertThat(budget.used()).isZero();
        });
        assertThat(Nodes.listeners(node)).allMatch(listener -> listener.resets() == 0);
    }

    record Board(List<String> names, int counter) {}

    @Test
    @DisplayName("F34: blocked listeners receive each update of a state whose decoded versions exceed the budget")
    void blockedListenersReceiveEachUpdateOfALargeState() {
        int updates = 400;
        SyncService node = nodes().open();
        nodes().budgetOf(node).setLimit(3_000_000); // Each of three buffers would take 4 MB with decoded values.
        Topic<Board> topic = Topic.of(nodes().newName(), Board.class).withRetention(Retention.changes(256));
        List<String> names = IntStream.range(0, 200).mapToObj(i -> "n" + i).toList();
        SyncMap<Board> map = node.map(topic);
        map.put("", new Board(names, 0));
        Gate gate = nodes().gate();
        Queue<Board> ofState = new ConcurrentLinkedQueue<>();
        Queue<Board> ofEntries = new ConcurrentLinkedQueue<>();
        Queue<Board> ofKey = new ConcurrentLinkedQueue<>();
        DistributedSync<Board> handle = node.sync(topic);
        handle.onChange(state -> {
            ofState.add(state.value());
            gate.pass();
        });
        Map.of(Scope.entries(), ofEntries, Scope.keys(Set.of("")), ofKey)
                .forEach((scope, values) -> map.follow(scope, Version.ABSENT, changes -> {
                    changes.forEach(change -> values.add(change.versioned().value()));
                    gate.pass();
                }));
        Semaphore arrivals = new Semaphore(0);
        handle.onChange(state -> arrivals.release());
        List<Queue<Board>> listeners = List.of(ofState, ofEntries, ofKey);
        eventually().until(() -> listeners.stream().noneMatch(Queue::isEmpty));

        for (int i = 1; i <= updates; i++) {
            handle.update(board -> new Board(board.names(), board.counter() + 1));
            if (i % 100 == 0) {
                eventually().until(() -> arrivals.tryAcquire(100)); // keeps the feed within the log
            }
        }
        gate.open();

        List<Board> all = IntStream.rangeClosed(0, updates)
                .mapToObj(i -> new Board(names, i))
                .toList();
        for (Queue<Board> values : listeners) {
            eventually().until(() -> values.stream().anyMatch(board -> board.counter() == updates));
            assertThat(values.size()).isEqualTo(all.size());
            assertThat(List.copyOf(values)).isEqualTo(all);
        }
    }

    private static MapListener<Counter> blocked(Gate gate, Queue<Version> versions) {
        return changes -> {
            gate.pass();
            changes.forEach(change -> versions.add(change.versioned().version()));
        };
    }

    @Test
    @DisplayName("F36: a map that is too large for a view is refused, and its entries stay readable one by one")
    void mapThatIsTooLargeIsRefused() {
        SyncService node = nodes().open();
        nodes().budgetOf(node).setViewLimit(100_000);
        Topic<Counter> topic = nodes().counters();
        nodes().fill(topic, "key", 2_000);
        SyncMap<Counter> map = node.map(topic);
        MapRecorder<Counter> listener = new MapRecorder<>();

        MapReplica<Counter> replica = map.replica();
        map.follow(Scope.entries(), Version.ABSENT, listener);

        assertThatThrownBy(() -> replica.get("key1"))
                .isInstanceOf(RejectedException.class)
                .hasMessageContainingAll(topic.name(), "at most 100000");
        assertThat(Nodes.failureOf(map::replicaAsync)).isInstanceOf(RejectedException.class);
        eventually()
                .untilAsserted(
                        () -> assertThat(listener.errors()).singleElement().isInstanceOf(RejectedException.class));
        assertThat(listener.snapshots()).isEmpty();
        assertThat(node.status().notCurrent()).hasSize(1);
        assertThat(map.sync("key7").get()).isEqualTo(Counter.of(7));
    }

    @Test
    @DisplayName("F36: a replica whose map outgrows the limit is refused")
    void replicaThatOutgrowsTheLimitIsRefused() {
        SyncService node = nodes().open();
        nodes().budgetOf(node).setViewLimit(100_000);
        Topic<Counter> topic = nodes().counters();
        MapReplica<Counter> replica = node.map(topic).replica();
        awaitCurrent(replica);
        assertThat(replica.entries()).isEqualTo(Map.of());

        nodes().fill(topic, "key", 900);

        eventually().untilAsserted(() -> {
            assertThatThrownBy(replica::entries).isInstanceOf(RejectedException.class);
            assertThat(replica.status().isCurrent()).isFalse();
        });
    }
}
