package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.ScriptedBackend.Fault;
import io.distsync.ScriptedBackend.Held;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.testsupport.tier.SlowTest;
import org.junit.jupiter.api.Test;

/** Updates that start from a replica, on a store that loses or forgets something. */
@SlowTest
class ReplicatedUpdateFaultsTest extends ScriptedStoreTestBase {

    @Test
    void quietNodeRepeatsLostCommitsAfterTheLogHasMovedOn() {
        Topic<Counter> topic = nodes.counters();
        nodes.fill(topic, "k", 3);
        SyncService node = nodes.open();
        SyncMap<Counter> map = node.map(topic);
        Nodes.awaitCurrent(map.replica());
        map.update("k0", counter -> counter.plus(10));
        nodes.fill(topic, "other", 5_000);
        nodes.awaitFeed(node, topic);
        connection().next(Fault.requestLost(), Fault.pass(), Fault.replyLost());

        assertThat(map.update("k1", counter -> counter.plus(10)).value()).isEqualTo(Counter.of(11));
        assertThat(map.update("k2", counter -> counter.plus(10)).value()).isEqualTo(Counter.of(12));
        assertThat(connection().reads()).isZero();
    }

    @Test
    void silentStoreLeavesTheOutcomeUnknownAndAKnownOutageDoesNot() {
        Topic<Counter> topic = nodes.counters();
        nodes.fill(topic, "k", 2);
        SyncMap<Counter> map =
                nodes.open(builder -> builder.timeout(SHORT_TIMEOUT)).map(topic);
        Nodes.awaitCurrent(map.replica());
        Held silence = new Held();
        connection().next(silence);

        assertThatThrownBy(() -> map.update("k0", counter -> counter.plus(1)))
                .isInstanceOf(OutcomeUnknownException.class);

        silence.release();
        connection().cut();
        assertThatThrownBy(() -> map.update("k1", counter -> counter.plus(1))).isInstanceOf(NotAppliedException.class);
        assertThat(requests()).hasSize(1);
    }

    @Test
    void updateFollowsTheRemovalOfItsTopic() {
        Topic<Counter> topic = nodes.counters();
        try (LocalSyncBackend store = LocalSyncBackend.create();
                ScriptedBackend connection = new ScriptedBackend(store, ScriptedFixture.MAX_PAYLOAD_BYTES);
                SyncService other = SyncService.builder(store).build();
                SyncService node = SyncService.builder(connection).build()) {
            other.map(topic).put("k", Counter.of(7));
            Nodes.awaitCurrent(node.map(topic).replica());
            connection.holdFeeds();
            other.removeTopic(topic);

            assertThat(node.map(topic).update("k", counter -> counter.plus(1)).value())
                    .isEqualTo(Counter.of(1));
        }
    }
}
