package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.answer;
import static io.distsync.backend.raft.TestCluster.apply;
import static io.distsync.backend.raft.TestCluster.commit;
import static io.distsync.backend.raft.TestCluster.put;
import static io.distsync.backend.raft.TestCluster.retrying;
import static io.distsync.backend.raft.TestCluster.value;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.FeedState;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@FullBuildTest
class RaftOutcomeTest {

    @Test
    @DisplayName("A2: a commit whose leader steps down after replicating it succeeds once")
    void commitSurvivesTheStepDownOfItsLeader() {
        try (TestCluster cluster = new TestCluster("a", "b", "c").proxied().startAll()) {
            String name = cluster.leader();
            RaftSyncBackend leader = cluster.member(name);
            List<FaultProxy> proxies =
                    cluster.others(name).stream().map(cluster::proxy).toList();
            Commit commit = commit(leader, Mutation.add("marked-counter", 1));
            proxies.forEach(proxy -> proxy.holdRepliesTo("marked-counter"));

            CompletionStage<CommitResult> result = leader.commit(commit);
            eventually()
                    .until(() -> cluster.others(name).stream()
                            .anyMatch(other -> cluster.openSegment(other).contains("marked-counter")));
            answer(leader.node().router().group().orElseThrow().transferLeadership(null, Duration.ofSeconds(20)));
            proxies.forEach(FaultProxy::release);

            assertThat(answer(result)).isInstanceOf(CommitResult.Committed.class);
            assertThat(cluster.members())
                    .allSatisfy(member ->
                            assertThat(value(member, "marked-counter")).isEqualTo("1"));
        }
    }

    @Test
    @DisplayName("A1: a leader that reaches no majority serves no read, and its views become stale")
    void leaderWithoutMajorityServesNoRead() {
        try (TestCluster cluster = new TestCluster("a", "b", "c").proxied()) {
            cluster.with(builder -> builder.requestTimeout(Duration.ofSeconds(1)))
                    .startAll();
            RaftSyncBackend leader = cluster.member(cluster.leader());
            FeedRecorder feed = FeedRecorder.following(leader);
            Commit refused = commit(leader, Mutation.add("refused", 1));

            cluster.voters.keySet().forEach(name -> cluster.proxy(name).hold());

            assertThatThrownBy(() -> answer(leader.read("topic", Selection.none())))
                    .isInstanceOf(BackendUnavailableException.class);
            feed.awaitState(FeedState.STALE);
            eventually().until(() -> leader.info().unreachableSince() != null);
            assertThat(leader.info().details()).containsEntry(BackendInfo.STARTS_STALE, "true");
            assertThat(leader.status().hasMajority()).isFalse();
            assertThat(leader.status().ready()).isTrue();
            assertThatThrownBy(() -> answer(leader.commit(refused))).isInstanceOf(BackendUnavailableException.class);

            cluster.voters.keySet().forEach(name -> cluster.proxy(name).release());

            feed.awaitAt(put(leader, "key", "1"));
            feed.awaitState(FeedState.CURRENT);
            assertThat(value(leader, "refused")).isNull();
        }
    }

    @Test
    @DisplayName("A9: 200 open commits and the largest commit succeed through a follower")
    void manyCommitsAndTheLargestCommit() {
        try (TestCluster cluster = new TestCluster("a", "b", "c")
                .with(builder -> builder.maxPayloadBytes(8 << 20))
                .startAll()) {
            RaftSyncBackend follower =
                    cluster.member(cluster.others(cluster.leader()).get(0));
            IntStream.range(0, 200)
                    .mapToObj(i -> follower.commit(request(i, Mutation.add("counter", 1))))
                    .toList()
                    .forEach(TestCluster::answer);
            assertThat(value(follower, "counter")).isEqualTo("200");

            String key = "€".repeat(Limits.MAX_KEY_LENGTH);
            Mutation mutation =
                    Mutation.put(key, Payload.ofBytes(new byte[32 << 10]), LeaseRule.set(key, Duration.ofDays(1)));
            apply(
                    follower,
                    new Commit(
                            "largest",
                            new RequestId(3, 1),
                            Version.ABSENT,
                            Collections.nCopies(256, Check.absent(key)),
                            Collections.nCopies(256, mutation),
                            Selection.keys(Collections.nCopies(Limits.MAX_PAGE, key)),
                            TopicOptions.defaults(),
                            Collections.nCopies(256, Map.of("h", key.substring(1)))));

            assertThat(cluster.members())
                    .allSatisfy(member -> assertThat(retrying(() -> member.read("largest", Selection.none()))
                                    .head()
                                    .revision())
                            .isEqualTo(256));
        }
    }

    @Test
    @DisplayName("A9: writes beyond the pending limits fail immediately and are never applied")
    void pendingWritesAreLimited() {
        try (TestCluster cluster = new TestCluster("a", "b")) {
            RaftSyncBackend a =
                    cluster.start(cluster.builder("a").maxPending(10).requestTimeout(Duration.ofMinutes(1)));
            var accepted = IntStream.range(0, 10)
                    .mapToObj(i -> a.commit(request(i, Mutation.add("counter", 1))))
                    .toList();

            assertRefused(a.commit(request(10, Mutation.add("counter", 1))), "10 pending writes");
            assertThat(a.status().pending()).isEqualTo(10);

            cluster.start("b");
            accepted.forEach(TestCluster::answer);
            assertThat(value(a, "counter")).isEqualTo("10");
            assertThat(a.status().pending()).isZero();
        }
    }

    @Test
    void pendingBytesAreLimitedAndCloseEndsPendingWrites() {
        try (TestCluster cluster = new TestCluster("a", "b")) {
            RaftSyncBackend a = cluster.start(cluster.builder("a").requestTimeout(Duration.ofMinutes(1)));
            Mutation large = Mutation.put("key", Payload.ofBytes(new byte[1 << 20]));
            var accepted = IntStream.range(0, 63)
                    .mapToObj(i -> a.commit(request(i, large)))
                    .toList();

            assertRefused(a.commit(request(63, large)), "67108864 bytes");

            a.close();
            assertThat(accepted)
                    .allSatisfy(
                            call -> assertThatThrownBy(() -> answer(call)).isInstanceOf(OutcomeUnknownException.class));
        }
    }

    private static void assertRefused(CompletionStage<CommitResult> call, String limit) {
        assertThat(call).isDone();
        assertThatThrownBy(() -> answer(call))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining(limit);
    }

    private static Commit request(int sequence, Mutation mutation) {
        return Commit.of(TestCluster.TOPIC, new RequestId(2, sequence), Version.ABSENT, List.of(), List.of(mutation));
    }
}
