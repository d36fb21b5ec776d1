package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.answer;
import static io.distsync.backend.raft.TestCluster.apply;
import static io.distsync.backend.raft.TestCluster.commit;
import static io.distsync.backend.raft.TestCluster.value;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.raft.internal.state.StateDigest;
import io.distsync.testsupport.tier.FullBuildTest;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@FullBuildTest
class RaftTimeTest {

    private final TestClock clock = TestClock.manual();

    @Test
    @DisplayName("A3: a lease keeps its remaining time across leader changes and jumps of the wall clock")
    void leaseKeepsItsRemainingTime() {
        try (TestCluster cluster = new TestCluster("a", "b", "c")
                .with(builder -> builder.time(clock))
                .startAll()) {
            RaftSyncBackend a = cluster.member("a");
            apply(a, commit(a, Mutation.add("leased", 1, LeaseRule.set("id", Duration.ofSeconds(61)))));

            for (int i = 0; i < 6; i++) {
                cluster.advance(clock, Duration.ofSeconds(10));
                clock.jumpWallClock(Duration.ofDays(i % 2 == 0 ? 400 : -800));
                eventually()
                        .until(() -> answer(cluster.member(cluster.leader())
                                        .node()
                                        .router()
                                        .handOver())
                                instanceof Reply.Done);
                assertThat(value(a, "leased")).isEqualTo("1");
            }
            cluster.advance(clock, Duration.ofSeconds(1));

            assertThat(value(a, "leased")).isNull();
            cluster.awaitConvergence();
        }
    }

    @Test
    @DisplayName("A3: a read expires an overdue entry before any sweep")
    void readExpiresAnOverdueEntry() {
        try (TestCluster cluster =
                new TestCluster().with(builder -> builder.time(clock).sweep(Duration.ofHours(1)))) {
            RaftSyncBackend a = cluster.start("a");
            apply(a, commit(a, Mutation.add("leased", 1, LeaseRule.set("id", Duration.ofSeconds(10)))));
            StateDigest before = a.digest();
            clock.advance(Duration.ofMillis(9_999));
            assertThat(value(a, "leased")).isEqualTo("1");
            assertThat(a.digest()).isEqualTo(before);

            clock.advance(Duration.ofMillis(1));

            assertThat(value(a, "leased")).isNull();
            assertThat(a.digest().index()).isGreaterThan(before.index());
        }
    }

    @Test
    @DisplayName("A3: an idle topic stays on all members while one member follows it")
    void oneFollowerKeepsATopicAlive() {
        try (TestCluster cluster = new TestCluster("a", "b", "c")
                .with(builder -> builder.time(clock))
                .startAll()) {
            String name = cluster.others(cluster.leader()).get(0);
            RaftSyncBackend follower = cluster.member(name);
            apply(follower, commit(follower, TopicOptions.defaults().withIdleMillis(1_000), Mutation.add("key", 1)));
            FeedRecorder.following(follower);

            IntStream.range(0, 3).forEach(i -> cluster.advance(clock, Duration.ofHours(1)));
            assertThat(cluster.members())
                    .allSatisfy(member -> assertThat(value(member, "key")).isEqualTo("1"));

            cluster.stop(name);
            IntStream.range(0, 3).forEach(i -> cluster.advance(clock, Duration.ofHours(1)));
            assertThat(cluster.members())
                    .allSatisfy(member -> assertThat(value(member, "key")).isNull());
        }
    }
}
