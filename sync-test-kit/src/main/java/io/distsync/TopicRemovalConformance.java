package io.distsync;

import static io.distsync.Nodes.awaitCurrent;
import static io.distsync.Nodes.join;
import static io.distsync.testsupport.prerequisite.Prerequisite.ADMIN;
import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.prerequisite.Prerequisite.PURGE;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distsync.backend.Change;
import io.distsync.backend.Lease;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.error.StaleTokenException;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests {@link SyncService#removeTopic}. */
@Needs({ADMIN, PURGE})
abstract class TopicRemovalConformance {

    private SyncService node;
    private Topic<Counter> topic;

    abstract Nodes nodes();

    @BeforeEach
    void openNode() {
        node = nodes().open();
        topic = nodes().counters().withRetention(Retention.everything());
        assumeTrue(
                catchThrowable(() -> join(node.backend().admin().orElseThrow().purge(topic.name(), Version.ABSENT, 1)))
                        == null,
                "the backend cannot purge");
    }

    @Test
    @DisplayName("S37: a removal deletes a large map, its leases, its undecodable entries and all logged values")
    void entriesAndLoggedValuesAreGone() {
        SyncMap<Counter> map = node.map(topic);
        for (String prefix : List.of("a", "b", "c")) {
            map.commit(commit -> {
                for (int i = 0; i < 200; i++) {
                    commit.put(prefix + i, Counter.of(i));
                }
            });
        }
        map.put("leased", Counter.of(1), LeaseOptions.lease("id", Duration.ofHours(1)));
        nodes().storeBytes(topic, "undecodable", new byte[] {'?'});

        assertThat(join(node.removeTopicAsync(topic))).isTrue();

        assertThat(join(nodes().rawRead(topic)).entries()).isEmpty();
        assertThat(nodes().log(topic)).isNotEmpty().allMatch(Change::isTombstone);
        assertThat(map.keepAlive(List.of(new Lease(topic.name(), "leased", "id"))))
                .hasSize(1);
    }

    @Test
    @DisplayName("S37: the views and listeners of all nodes become empty and follow later writes")
    void viewsBecomeEmpty() {
        SyncService other = nodes().open();
        node.send(topic, Counter.of(1));
        node.map(topic).put("a", Counter.of(2));
        MapRecorder<Counter> listener = new MapRecorder<>();
        try (MapReplica<Counter> own = node.map(topic).replica();
                MapReplica<Counter> replica = other.map(topic).replica()) {
            replica.onChange(listener);
            awaitCurrent(own);
            eventually().untilAsserted(() -> assertThat(listener.entries()).containsKey("a"));

            node.removeTopic(topic);

            assertThat(own.entries()).isEmpty();
            eventually().untilAsserted(() -> assertThat(listener.entries()).isEmpty());
            awaitCurrent(replica);
            assertThat(replica.entries()).isEmpty();
            node.map(topic).put("b", Counter.of(3));
            eventually().untilAsserted(() -> assertThat(listener.entries()).containsOnlyKeys("b"));
        }
    }

    @Test
    @DisplayName("S37: a current listener receives the removal of a state as a deletion")
    @Representative
    void listenerReceivesADeletion() {
        node.send(topic, Counter.of(1));
        Recorder<Counter> listener = new Recorder<>();
        try (DistributedSync<Counter> handle = join(nodes().open().syncAsync(topic))) {
            handle.onChange(Delivery.EVERY, listener);

            node.removeTopic(topic);

            eventually().untilAsserted(() -> assertThat(listener.changes()).anyMatch(state -> !state.present()));
            assertThat(listener.resets()).isEmpty();
        }
    }

    @Test
    @DisplayName("S37: a view that has missed the removed changes becomes empty")
    @Needs(CONNECTION)
    void disconnectedViewBecomesEmpty() {
        SyncService other = nodes().open();
        node.map(topic).put("a", Counter.of(1));
        try (MapReplica<Counter> replica = other.map(topic).replica()) {
            awaitCurrent(replica);
            nodes().cut(other);
            node.map(topic).put("b", Counter.of(2));

            node.removeTopic(topic);

            nodes().heal(other);
            eventually().untilAsserted(() -> assertThat(replica.entries()).isEmpty());
            awaitCurrent(replica);
        }
    }

    @Test
    @DisplayName("S37: after a removal, no node uses the old state, and old versions and stale tokens fail")
    void writesStartFromNothing() {
        for (SyncService writer : List.of(node, nodes().open())) {
            writer.fencedUpdate(topic, "lock", new Version(1, 2, 0), state -> Counter.of(6));
            Version old = writer.send(topic, Counter.of(7)).version();

            node.removeTopic(topic);

            Versioned<Counter> first = writer.optimisticUpdate(topic, state -> Counter.of(state.value() + 1));
            assertThat(first.value()).isEqualTo(Counter.of(1));
            assertThat(first.version()).isGreaterThan(old);
            writer.compareAndSet(topic, old, Counter.of(8));
            assertThatThrownBy(() -> writer.fencedUpdate(topic, "lock", new Version(1, 1, 0), state -> Counter.of(9)))
                    .isInstanceOf(StaleTokenException.class);
            assertThat(node.fetchLatest(topic)).contains(first);
        }
    }

    @Test
    @DisplayName("S37: a removal follows the queued writes of its node, and can be repeated")
    void removalFollowsQueuedWrites() {
        assertThat(node.removeTopic(topic)).isFalse();
        Gate gate = nodes().occupy(node, topic, "a");
        CompletableFuture<?> queued = node.map(topic).updateAsync("a", any -> Counter.of(1));

        CompletableFuture<Boolean> removal = node.removeTopicAsync(topic);
        gate.open();

        join(queued);
        assertThat(join(removal)).isTrue();
        assertThat(node.removeTopic(topic)).isFalse();
    }
}
