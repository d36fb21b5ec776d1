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

import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.error.BackendUnavailableException;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.version.Version;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Runs members whose wall clocks are wrong. */
@FullBuildTest
class RaftClockTest {

    private static final Duration YEAR = Duration.ofDays(365);
    private static final Clock AHEAD = Clock.offset(Clock.systemUTC(), YEAR);

    @Test
    @DisplayName("B61: a lone member reads the system's clock, whatever its time source shows")
    void loneMemberReadsTheSystemClock() {
        try (TestCluster cluster = new TestCluster().with(builder -> builder.time(TestClock.manual()))) {
            assertReadsTheTrueTime(cluster.start("a"));
        }
    }

    @Test
    @DisplayName("B61: the other voters overrule a leader that is a year ahead, and a listener has no vote")
    void majorityOverrulesTheLeader() {
        try (TestCluster cluster = new TestCluster("a", "b", "c")) {
            cluster.start(cluster.builder("a").wallClock(AHEAD));
            cluster.start("b");
            cluster.start("c");
            cluster.start(cluster.builder("listener")
                    .listener(TestCluster.freeAddress())
                    .wallClock(AHEAD));
            makeLeader(cluster.awaitCurrent(), "a");

            cluster.members().forEach(RaftClockTest::assertReadsTheTrueTime);

            cluster.stop("c");
            assertThat(cluster.members())
                    .allSatisfy(member -> assertThatThrownBy(() -> answer(member.readClock()))
                            .isInstanceOf(BackendUnavailableException.class)
                            .hasMessageContainingAll("a=", "b="));

            cluster.start("c");
            cluster.awaitCurrent().stop("a");
            cluster.members().forEach(RaftClockTest::assertReadsTheTrueTime);
        }
    }

    @Test
    @DisplayName("B61: a read of the clock is not applied while the other voters are silent")
    void readFailsWithoutAMajority() {
        try (TestCluster cluster = new TestCluster("a", "b", "c")
                .proxied()
                .with(builder -> builder.requestTimeout(Duration.ofSeconds(2)))
                .startAll()) {
            RaftSyncBackend a = cluster.member("a");
            assertReadsTheTrueTime(a);
            cluster.others("a").forEach(other -> cluster.proxy(other).hold());

            assertThatThrownBy(() -> answer(a.readClock())).isInstanceOf(BackendUnavailableException.class);

            cluster.others("a").forEach(other -> cluster.proxy(other).release());
            assertReadsTheTrueTime(a);
        }
    }

    @Test
    @DisplayName("A3: a leader that is a year ahead expires no lease, and versions keep increasing after it")
    void leaderThatIsAheadOnlyRaisesEpochs() {
        TestClock ahead = TestClock.running();
        ahead.jumpWallClock(YEAR);
        try (TestCluster cluster = new TestCluster("a", "b", "c")) {
            cluster.start(cluster.builder("a").time(ahead));
            RaftSyncBackend b = cluster.start("b");
            cluster.start("c");
            makeLeader(cluster.awaitCurrent(), "a");
            Version first = apply(b, commit(b, Mutation.add("leased", 1, LeaseRule.set("id", Duration.ofHours(1)))));
            makeLeader(cluster, "b");
            Version second = put(b, "key", "value");
            makeLeader(cluster, "a");

            assertThat(put(b, "key", "value")).isGreaterThan(second);
            assertThat(second).isGreaterThan(first);
            assertThat(Instant.ofEpochMilli(first.epoch()))
                    .isAfter(Instant.now().plus(YEAR.dividedBy(2)));
            assertThat(value(b, "leased")).isEqualTo("1");
        }
    }

    private static void makeLeader(TestCluster cluster, String name) {
        Peer successor = cluster.group(name).self();
        eventually().until(() -> {
            String leader = cluster.leader();
            if (!leader.equals(name)) {
                answer(cluster.group(leader).transferLeadership(successor, Duration.ofSeconds(5)));
            }
            return leader.equals(name);
        });
    }

    private static void assertReadsTheTrueTime(RaftSyncBackend member) {
        Instant before = Instant.now().truncatedTo(ChronoUnit.MILLIS);

        assertThat(retrying(member::readClock).orElseThrow()).isBetween(before, Instant.now());
    }
}
