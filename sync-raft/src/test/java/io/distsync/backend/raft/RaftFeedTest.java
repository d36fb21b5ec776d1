package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.apply;
import static io.distsync.backend.raft.TestCluster.commit;
import static io.distsync.backend.raft.TestCluster.retrying;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.History;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.internal.deployment.NodeState;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests subscriptions with large values and bursts. */
@ServerTest
class RaftFeedTest {

    private final TestClock clock = TestClock.manual();

    @Test
    @DisplayName("F39: a member passes on more expiries of one log entry than the topic retains")
    void burstOfExpiriesArrives() {
        assertThatAllExpiriesArrive(3_000);
    }

    @Test
    @FullBuildTest
    @DisplayName("F39: 100,000 expiries reach a listener on another member")
    void hundredThousandExpiriesArrive() {
        assertThatAllExpiriesArrive(100_000);
    }

    private void assertThatAllExpiriesArrive(int count) {
        try (TestCluster cluster = new TestCluster("a", "b", "c")
                .with(builder -> builder.time(clock))
                .startAll()) {
            RaftSyncBackend writer = cluster.member(cluster.leader());
            LeaseRule lease = LeaseRule.fixed(Duration.ofSeconds(10));
            for (int from = 0; from < count; from += Limits.MAX_MUTATIONS) {
                Mutation[] seats = IntStream.range(from, Math.min(count, from + Limits.MAX_MUTATIONS))
                        .mapToObj(i -> Mutation.add("seat" + i, 1, lease))
                        .toArray(Mutation[]::new);
                apply(writer, commit(writer, seats));
            }
            FeedRecorder recorder = FeedRecorder.following(
                    cluster.member(cluster.others(cluster.leader()).get(0)));

            clock.advance(Duration.ofSeconds(10));
            TestCluster.put(writer, "other", "before");
            retrying(
                    () -> writer.read(TestCluster.TOPIC, Selection.first("seat", 1))); // expires all the others at once

            recorder.awaitAt(TestCluster.put(writer, "other", "after"));
            assertThat(recorder.expiries).hasValue(count);
            assertThat(recorder.resets).hasValue(0);
        }
    }

    @Test
    @FullBuildTest
    @DisplayName("F62: a member passes on an import that exceeds the retention")
    void importArrives() {
        try (TestCluster cluster = new TestCluster("a", "b", "c").startAll()) {
            RaftSyncBackend writer = cluster.member(cluster.leader());
            FeedRecorder recorder = FeedRecorder.following(
                    cluster.member(cluster.others(cluster.leader()).get(0)));
            Mutation[] puts = IntStream.range(0, 250)
                    .mapToObj(i -> Mutation.put("k" + i, Payload.ofBytes(new byte[300])))
                    .toArray(Mutation[]::new);

            IntStream.range(0, 120).forEach(i -> apply(writer, commit(writer, puts)));

            recorder.awaitAt(TestCluster.put(writer, "other", "after"));
            assertThat(recorder.resets).hasValue(0);
        }
    }

    @Test
    @DisplayName("F38: a page of a snapshot or of the log ends after 1 MiB")
    void pagesAreBounded() {
        try (TestCluster cluster = new TestCluster()) {
            RaftSyncBackend member = cluster.start("a");
            Payload value = Payload.ofBytes(new byte[200_000]);
            for (int i = 0; i < 4; i++) {
                apply(member, commit(member, Mutation.put(i + "a", value), Mutation.put(i + "b", value)));
            }

            assertThat(retrying(() -> member.client().readLogPage(TestCluster.TOPIC, Version.ABSENT, Limits.MAX_PAGE)))
                    .isInstanceOfSatisfying(
                            History.Changes.class,
                            page -> assertThat(page.changes()).hasSize(6));
            assertThat(FeedRecorder.following(member).pageSizes).containsExactly(6, 2);
        }
    }

    @Test
    @DisplayName("F38: the feed and the services of a member share one budget")
    void feedUsesTheBudgetOfTheMember() {
        try (TestCluster cluster = new TestCluster()) {
            RaftSyncBackend member = cluster.start("a");

            assertThat(NodeState.of(member.client()).memoryBudget())
                    .isSameAs(NodeState.of(member).memoryBudget());
        }
    }
}
