package io.distsync;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backend.local.LocalTransaction;
import io.distsync.transaction.TransactionParticipant;
import io.distsync.version.Limits;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Runs the cases for views on a shared feed that can lag, which local mode lacks. */
class LaggingViewsTest extends ViewConformance {

    private final RemoteFixture fixture = new RemoteFixture();
    private final Nodes nodes = new Nodes(fixture);

    @Override
    Nodes nodes() {
        return nodes;
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    @Test
    @DisplayName("F58: a sum of differences stays right if the map reloads beside writes")
    void sumOfDifferencesSurvivesAReloadBesideWrites() {
        SyncService node = nodes.open();
        RemoteBackend backend = (RemoteBackend) node.backend().unwrap();
        Topic<Integer> topic = Topic.of(nodes.newName(), Integer.class).withRetention(Retention.changes(256));
        SyncMap<Integer> writer = nodes.open().map(topic);
        IntStream.range(0, Limits.MAX_PAGE).forEach(i -> writer.put("page1/" + i, 0));
        backend.write(topic, List.of("page2/changed", "page2/removed", "page2/vanished"), "100");
        AtomicInteger sum = new AtomicInteger();
        Queue<String> inferred = new ConcurrentLinkedQueue<>();
        node.map(topic).replica().onChange(MapListener.withPrevious((change, previous) -> {
            if (change.removalInferred()) {
                inferred.add(change.key());
            }
            int now = change.versioned().present() ? change.versioned().value() : 0;
            sum.addAndGet(now - (previous == null ? 0 : previous));
        }));
        eventually().untilAsserted(() -> assertThat(sum).hasValue(300));

        backend.betweenPages(() -> writer.commit(commit -> commit.put("page2/changed", 1)
                .put("page2/new", 2)
                .delete("page2/removed")
                .delete("page2/brief")));
        backend.miss(() -> {
            backend.write(topic, List.of("page2/changed", "page2/removed", "page2/new", "page2/brief"), "50");
            writer.remove("page2/vanished");
            IntStream.range(0, 1_000).forEach(i -> writer.put("page1/0", 0));
        });

        eventually().untilAsserted(() -> assertThat(sum).hasValue(3));
        assertThat(inferred).containsExactly("page2/vanished");
    }

    @Test
    @DisplayName(
            "F54: a replica shows what a joined write without effect has found, once the transaction has committed")
    void joinedWriteWithoutEffectReachesTheReplica() {
        SyncService node = nodes.open();
        Topic<Integer> topic = Topic.of(nodes.newName(), Integer.class);
        SyncMap<Integer> rival = nodes.open().map(topic);
        rival.put("a", 1);
        MapReplica<Integer> replica = node.map(topic).replica();
        assertThat(replica.keys()).containsExactly("a");
        fixture.holdFeeds(node.backend().unwrap());
        rival.remove("a");

        try (LocalTransaction transaction = fixture.store.begin();
                TransactionParticipant participant = TransactionParticipant.join(node, transaction)) {
            assertThat(participant.transaction().map(topic).remove("a")).isFalse();
            assertThat(replica.keys()).containsExactly("a");
            participant.beforeCommit();
            participant.afterCommit();
        }

        assertThat(replica.keys()).isEmpty();
    }

    private static final class RemoteFixture implements ServiceFixture {
        private final LocalSyncBackend store = LocalSyncBackend.create();

        @Override
        public SyncBackend connect() {
            return new RemoteBackend(store);
        }

        @Override
        public Map<Capability, String> missing() {
            return Map.of(Capability.STORE_TIME, "no case needs it", Capability.CONNECTION, "no case needs it");
        }

        @Override
        public void holdFeeds(SyncBackend node) {
            ((RemoteBackend) node).holdFeed();
        }

        @Override
        public void releaseFeeds(SyncBackend node) {
            ((RemoteBackend) node).releaseFeed();
        }

        @Override
        public void close() {
            store.close();
        }
    }
}
