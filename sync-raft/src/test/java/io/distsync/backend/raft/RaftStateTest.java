package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.answer;
import static io.distsync.backend.raft.TestCluster.apply;
import static io.distsync.backend.raft.TestCluster.commit;
import static io.distsync.backend.raft.TestCluster.put;
import static io.distsync.backend.raft.TestCluster.value;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Commit;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.raft.internal.state.Topics;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The quota of the state, and the comparison of its digests. */
@FullBuildTest
class RaftStateTest {

    private static final int QUOTA = 1 << 20;
    private static final Payload LARGE = Payload.ofBytes(new byte[100_000]);
    private static final TopicOptions SHORT_LOG =
            TopicOptions.defaults().withRetention(TopicOptions.Retention.changes(256));

    /** Stands still, so the leader trims no history before a test allows it. */
    private final TestClock clock = TestClock.manual();

    @Test
    @DisplayName(
            "A14: at the quota, commits that enlarge the state are rejected, but renewals, releases and deletes pass")
    void fullStateRejectsOnlyGrowth() {
        try (TestCluster cluster = new TestCluster("a", "b", "c")
                .with(builder -> builder.quotaBytes(QUOTA).time(clock))
                .startAll()) {
            RaftSyncBackend member =
                    cluster.member(cluster.others(cluster.leader()).get(0));
            LeaseRule lease = LeaseRule.set("id", Duration.ofHours(1));
            Commit early = commit(member, Mutation.put("held", LARGE, lease));
            Version held = apply(member, early);
            fill(member);

            cluster.awaitProblem(member.status().name(), "fail at the quota of " + QUOTA);
            assertThat(member.statistics().stateBytes()).isBetween(QUOTA - 400L, (long) QUOTA);
            assertThat(apply(member, early)).as("a retry").isEqualTo(held);
            assertThat(answer(member.keepAlive(List.of(new Lease(TestCluster.TOPIC, "held", "id")))))
                    .isEmpty();
            apply(member, commit(member, Mutation.put("held", Payload.ofInteger(1), lease)));
            apply(member, commit(member, Mutation.delete("held"), Mutation.put("next", Payload.ofInteger(1), lease)));
            apply(member, commit(member, Mutation.delete("next"), Mutation.delete("absent")));
            assertThatThrownBy(() -> apply(member, commit(member, Mutation.delete("absent"), Mutation.add("new", 1))))
                    .isInstanceOf(RejectedException.class);
            assertThat(value(member, "new")).isNull();
            cluster.awaitConvergence();
        }
    }

    @Test
    @DisplayName("A14: a state above the quota opens, and accepts commits that do not enlarge it")
    void largerStateOpensAndCanShrink() {
        try (TestCluster cluster = new TestCluster().with(builder -> builder.time(clock))) {
            RaftSyncBackend unlimited = cluster.start("a");
            IntStream.range(0, 30).forEach(i -> apply(unlimited, commit(unlimited, Mutation.put("key", LARGE))));
            apply(
                    unlimited,
                    commit(
                            unlimited,
                            Collections.nCopies(256, Mutation.add("count", 1)).toArray(Mutation[]::new)));
            cluster.stop("a");

            RaftSyncBackend member = cluster.start(cluster.builder("a").quotaBytes(QUOTA));
            assertThat(value(member, "count")).isEqualTo("256");
            assertThatThrownBy(() -> put(member, "key", "1")).isInstanceOf(RejectedException.class);
            apply(member, commit(member, SHORT_LOG, Mutation.put("key", LARGE)));
            put(member, "key", "1");
            eventually().until(() -> member.status().problem() == null);
        }
    }

    @Test
    @DisplayName("A14: deleting entries frees a full state, unless the topic retains all changes")
    void deletedValuesLeaveTheHistory() {
        try (TestCluster cluster =
                new TestCluster().with(builder -> builder.quotaBytes(QUOTA).time(clock))) {
            RaftSyncBackend member = cluster.start("a");
            TopicOptions everything = TopicOptions.defaults().withRetention(TopicOptions.Retention.everything());
            List<Mutation> replaced = List.of(Mutation.put("key", LARGE), Mutation.delete("key"));
            for (int i = 0; i < 2; i++) {
                apply(
                        member,
                        new Commit(
                                "kept",
                                new RequestId(2, i),
                                Version.ABSENT,
                                List.of(),
                                replaced,
                                Selection.none(),
                                everything));
            }
            IntStream.range(0, 8).forEach(i -> putUntilAdmitted(member, "key" + i));
            IntStream.range(0, 8).forEach(i -> apply(member, commit(member, Mutation.delete("key" + i))));
            assertThatThrownBy(() -> apply(member, commit(member, Mutation.put("key", LARGE))))
                    .isInstanceOf(RejectedException.class);

            cluster.advance(clock, Topics.TRIM_GRACE.plusSeconds(1));

            eventually().until(() -> member.statistics().stateBytes() < QUOTA / 4);
            apply(member, commit(member, Mutation.put("key", LARGE)));
            assertThat(answer(member.history("kept", Version.ABSENT, 10))).isInstanceOf(History.Changes.class);
        }
    }

    @Test
    void concurrentCommitsShareTheQuota() {
        try (TestCluster cluster = new TestCluster().with(builder -> builder.quotaBytes(QUOTA))) {
            RaftSyncBackend member = cluster.start("a");
            List<Commit> commits = IntStream.range(0, 50)
                    .mapToObj(i -> commit(member, Mutation.put("key" + i, LARGE)))
                    .toList();

            List<CompletionStage<Boolean>> applied = commits.stream()
                    .map(commit -> member.commit(commit).handle((result, failure) -> failure == null))
                    .toList();

            assertThat(applied.stream().filter(TestCluster::answer).count()).isBetween(1L, 10L);
            assertThat(member.statistics().stateBytes()).isLessThanOrEqualTo(QUOTA);
        }
    }

    @Test
    @DisplayName("A4: members report a different state after the next snapshot of the leader")
    void differentStateIsReported() {
        try (TestCluster cluster = new TestCluster("a", "b", "c").startAll()) {
            takeLeaderSnapshot(cluster);
            for (String name : List.of("a", "b", "c")) {
                eventually().until(() -> cluster.group(name).machine().digest() != null);
            }
            cluster.awaitConvergence();
            assertThat(cluster.members()).allMatch(member -> member.status().problem() == null);

            Topics corrupted = cluster.group("c").topics();
            synchronized (corrupted) {
                corrupted.commit(Commit.of("stray", new RequestId(2, 1), Version.ABSENT, List.of(), List.of()));
            }
            takeLeaderSnapshot(cluster);

            cluster.awaitProblem("a", "differs from the state of [c]");
            cluster.awaitProblem("c", "differs from the state of [a, b]");
        }
    }

    /** Only a snapshot of the leader at a new index makes the members compute their digests. */
    private static void takeLeaderSnapshot(TestCluster cluster) {
        RaftSyncBackend leader = cluster.member(cluster.leader());
        put(leader, "key", "1");
        answer(leader.takeSnapshot(leader.status().name(), leader.status().term()));
    }

    /** Retries, because the previous commit keeps its reservation of the quota until shortly after its reply. */
    private static void putUntilAdmitted(RaftSyncBackend member, String key) {
        eventually()
                .ignoreException(RejectedException.class)
                .untilAsserted(() -> apply(member, commit(member, Mutation.put(key, LARGE))));
    }

    /** Writes ever smaller values until not even an empty one fits. */
    private static void fill(RaftSyncBackend member) {
        for (int bytes : new int[] {100_000, 5_000, 0}) {
            Mutation put = Mutation.putSequential("", Payload.ofBytes(new byte[bytes]), LeaseRule.none());
            eventually().untilAsserted(() -> {
                assertThatThrownBy(() -> IntStream.range(0, 30).forEach(i -> apply(member, commit(member, put))))
                        .isInstanceOf(RejectedException.class)
                        .hasMessageContainingAll("'topic'", "quota of " + QUOTA);
                assertThat(QUOTA - member.statistics().stateBytes()).isLessThanOrEqualTo(bytes + 400L);
            });
        }
    }
}
