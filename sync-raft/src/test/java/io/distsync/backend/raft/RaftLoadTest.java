package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.answer;
import static io.distsync.backend.raft.TestCluster.apply;
import static io.distsync.backend.raft.TestCluster.put;
import static io.distsync.backend.raft.TestCluster.retrying;
import static io.distsync.backend.raft.TestCluster.writeUntilSnapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Change;
import io.distsync.backend.Commit;
import io.distsync.backend.Entry;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicPart;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Loads and raised epochs across restarts, snapshots and the quota. The conformance suite covers their rules. */
@FullBuildTest
class RaftLoadTest {

    private static final TopicOptions EVERYTHING =
            TopicOptions.defaults().withRetention(TopicOptions.Retention.everything());

    @Test
    @DisplayName("A15: a load continues after a restart, and a member receives the unfinished topic in a snapshot")
    void unfinishedTopicSurvivesSnapshotsAndRestarts() {
        try (TestCluster cluster = new TestCluster("a", "b", "c")
                .with(builder -> builder.snapshotThresholdBytes(16 << 10))
                .startAll()) {
            cluster.stop("c");
            RaftSyncBackend a = cluster.member("a");
            retrying(() -> admin(a).load(part("loaded", 1_000, 0, false, 10)));
            writeUntilSnapshot(a);
            writeUntilSnapshot(cluster.member("b"));
            retrying(() -> admin(a).load(part("loaded", 1_000, 1, false, 10)));
            cluster.stopAll();

            RaftSyncBackend c = cluster.startAll().member("c");
            assertThat(c.statistics().snapshotsReceived()).isPositive();
            assertThat(retrying(() -> admin(c).load(part("loaded", 1_000, 1, false, 10))))
                    .isFalse();
            retrying(() -> admin(c).load(part("loaded", 1_000, 2, true, 10)));
            apply(c, next("loaded", new Version(1_000, 3, 3)));

            cluster.awaitConvergence();
            assertThat(retrying(() -> c.read("loaded", Selection.first("", 10))).entries())
                    .extracting(Entry::key)
                    .containsExactly("key-0", "key-1", "key-2", "next");
            assertThat(cluster.members())
                    .extracting(member -> member.statistics().stateBytes())
                    .containsOnly(c.statistics().stateBytes());
        }
    }

    @Test
    @DisplayName("A15: a part beyond the quota is rejected, and the load continues with a larger quota")
    void loadObeysTheQuota() {
        try (TestCluster cluster = new TestCluster("a")) {
            StoreAdmin small = admin(cluster.start(cluster.builder("a").quotaBytes(1 << 20)));
            assertThat(answer(small.load(part("loaded", 1_000, 0, false, 300_000))))
                    .isTrue();

            assertThatThrownBy(() -> answer(small.load(part("loaded", 1_000, 1, true, 300_000))))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContainingAll("the restore of topic 'loaded'", "quota of 1048576 bytes");
            assertThat(answer(small.load(part("loaded", 1_000, 0, false, 300_000))))
                    .as("a repeated part needs no room")
                    .isFalse();
            cluster.stop("a");

            assertThat(answer(admin(cluster.start("a")).load(part("loaded", 1_000, 1, true, 300_000))))
                    .isTrue();
        }
    }

    @Test
    @DisplayName("A15: epochs in the future keep increasing after snapshots and restarts")
    void epochsInTheFutureKeepIncreasing() {
        long future = TimeSource.system().epochMillis() + Duration.ofDays(3_650).toMillis();
        try (TestCluster cluster = new TestCluster("a").startAll()) {
            RaftSyncBackend first = cluster.member("a");
            put(first, "key", "before");
            answer(admin(first).load(part("loaded", future, 0, true, 10)));
            assertThat(apply(first, next("loaded", new Version(future, 1, 1))).epoch())
                    .isEqualTo(future + 1);
            answer(admin(first).raiseEpoch(future + 100));
            answer(admin(first).raiseEpoch(TimeSource.system().epochMillis()));
            answer(first.takeSnapshot("a", first.status().term()));
            cluster.stop("a");

            RaftSyncBackend second = cluster.start("a");

            assertThat(put(second, "key", "after").epoch()).isEqualTo(future + 101);
            assertThat(apply(second, next("new", Version.ABSENT)).epoch()).isEqualTo(future + 101);
        }
    }

    private static StoreAdmin admin(SyncBackend member) {
        return member.admin().orElseThrow();
    }

    private static Commit next(String topic, Version known) {
        Mutation put = Mutation.put("next", Payload.ofBytes(new byte[1]));
        return Commit.of(topic, new RequestId(2, 1), known, List.of(), List.of(put));
    }

    /** Returns a part with one change and its entry. */
    static TopicPart part(String topic, long epoch, int index, boolean last, int bytes) {
        Version version = new Version(epoch, index + 1, index + 1);
        Payload payload = Payload.ofBytes(new byte[bytes]);
        String key = "key-" + index;
        return new TopicPart(
                topic,
                index,
                last,
                EVERYTHING,
                new Version(epoch, index, index),
                List.of(new Change(
                        version, index, key, Version.ABSENT, payload, Change.Cause.WRITE, RequestId.NONE, 0, 1)),
                List.of(new Entry(key, payload, version, null)),
                List.of(),
                Map.of());
    }
}
