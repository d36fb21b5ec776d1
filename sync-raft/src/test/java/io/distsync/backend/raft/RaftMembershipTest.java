package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.answer;
import static io.distsync.backend.raft.TestCluster.commit;
import static io.distsync.backend.raft.TestCluster.put;
import static io.distsync.backend.raft.TestCluster.retrying;
import static io.distsync.backend.raft.TestCluster.value;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.NothingLeftBehind;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.Commit;
import io.distsync.backend.Mutation;
import io.distsync.backend.Selection;
import io.distsync.backend.raft.RaftStartupException.Reason;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.RejectedException;
import io.distsync.error.SyncException;
import io.distsync.testsupport.tier.FullBuildTest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

@FullBuildTest
class RaftMembershipTest {

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    @Test
    @DisplayName("A5: a cluster forms only when its last member has started")
    void firstStartWaitsForAllMembers() {
        try (TestCluster cluster = new TestCluster("a", "b", "c")) {
            RaftSyncBackend a = cluster.start(cluster.builder("a").requestTimeout(Duration.ofSeconds(1)));
            cluster.start("b");

            cluster.awaitProblem("a", "[c] did not reply");
            assertThatThrownBy(() -> answer(a.read("topic", Selection.none())))
                    .isInstanceOf(BackendUnavailableException.class);
            assertThat(a.status().role()).isEqualTo(RaftStatus.Role.JOINING);
            assertThat(a.status().ready()).isFalse();

            put(cluster.start("c"), "key", "1");
            assertThat(value(a, "key")).isEqualTo("1");
        }
    }

    @Test
    @DisplayName("A6: a single node grows to three members and shrinks to one, with its data")
    void growsAndShrinks() {
        try (TestCluster cluster = new TestCluster().with(builder -> builder.snapshotThresholdBytes(16 << 10))) {
            RaftSyncBackend alone = cluster.start("a");
            IntStream.range(0, 100).forEach(i -> put(alone, "key", "alone" + i));
            cluster.stop("a");
            Stream.of("a", "b", "c").forEach(cluster::assignAddress);
            RaftSyncBackend a = cluster.start("a");
            RaftSyncBackend b = cluster.start("b");
            RaftSyncBackend c = cluster.start("c");
            cluster.awaitProblem("b", "add it as a member");

            retrying(() -> a.addMember("b", cluster.address("b")));
            retrying(() -> b.addMember("c", cluster.address("c")));
            cluster.awaitConvergence();
            assertThat(value(c, "key")).isEqualTo("alone99");
            awaitMembers(c, "a", "b", "c");

            remove(c, "a");
            eventually().until(() -> a.status().role() == RaftStatus.Role.JOINING);
            retrying(() -> c.addMember("a", cluster.address("a")));
            put(a, "key", "back");
            remove(c, "a");
            remove(c, "b");
            cluster.stop("a");
            cluster.stop("b");

            assertThat(value(c, "key")).isEqualTo("back");
            put(c, "key", "last");
            assertThatThrownBy(() -> retrying(() -> c.removeMember("c"))).isInstanceOf(RejectedException.class);
        }
    }

    @Test
    @DisplayName("A5: a member that lost its directory does not help to elect a leader that lacks a commit")
    void emptyMemberDoesNotVote() {
        try (TestCluster cluster = new TestCluster("a", "b", "c").startAll()) {
            cluster.stop("c");
            put(cluster.member("a"), "key", "on a and b");
            cluster.stopAll();
            cluster.erase("b");

            RaftSyncBackend b = cluster.start("b");
            RaftSyncBackend c = cluster.start(cluster.builder("c").requestTimeout(Duration.ofSeconds(3)));
            cluster.awaitProblem("b", "has not admitted");
            assertThat(b.info().details()).doesNotContainKey(BackendInfo.REFUSED);
            assertThatThrownBy(() -> answer(c.read("topic", Selection.none())))
                    .isInstanceOf(BackendUnavailableException.class);
            assertThat(c.status().leader()).isNull();

            cluster.start("a");
            cluster.awaitConvergence();
            assertThat(value(b, "key")).isEqualTo("on a and b");
        }
    }

    @Test
    @DisplayName("A5: two empty members do not form a cluster while the third is unreachable")
    void emptyMajorityDoesNotStartOver() {
        try (TestCluster cluster = new TestCluster("a", "b", "c").startAll()) {
            cluster.stopAll();
            Stream.of("a", "b").forEach(cluster::erase);
            Stream.of("a", "b").forEach(cluster::start);
            cluster.awaitProblem("a", "[c] did not reply");

            cluster.start("c");

            cluster.awaitProblem("a", "has not admitted");
            assertThat(cluster.members()).noneMatch(member -> member.status().ready());
        }
    }

    @Test
    @DisplayName("A5: the successor at an address does not acknowledge entries for its predecessor")
    void successorDoesNotCountAsItsPredecessor() {
        try (TestCluster cluster = new TestCluster("a", "b")) {
            cluster.with(builder ->
                            builder.electionTimeout(Duration.ofSeconds(4)).requestTimeout(Duration.ofSeconds(2)))
                    .startAll();
            String leader = cluster.leader();
            String other = cluster.others(leader).get(0);
            Commit commit = commit(cluster.member(leader), Mutation.add("counter", 1));
            cluster.stop(other);
            cluster.erase(other);
            cluster.start(other);

            assertThatThrownBy(() -> answer(cluster.member(leader).commit(commit)))
                    .isInstanceOf(SyncException.class);
        }
    }

    @Test
    @DisplayName("A6: a member with a new address replaces itself and votes again")
    void memberChangesItsAddress() {
        try (TestCluster cluster = new TestCluster("a", "b", "c").startAll()) {
            put(cluster.member("c"), "key", "1");
            cluster.stop("c");
            String moved = cluster.assignAddress("c");

            RaftSyncBackend c = cluster.start("c");

            assertThat(value(c, "key")).isEqualTo("1");
            assertThat(c.status().members())
                    .extracting(RaftStatus.Member::address)
                    .hasSize(3)
                    .contains(moved);
            retrying(() -> c.addMember("c", moved)); // returns when the replacement is complete
            cluster.stop("a");
            put(c, "key", "2");
        }
    }

    @Test
    @DisplayName("A6: a listener joins by itself, supports all operations and is not needed for a majority")
    void listenerDoesNotVote() {
        try (TestCluster cluster = new TestCluster("a").startAll()) {
            RaftSyncBackend a = cluster.member("a");
            RaftSyncBackend first = cluster.start(cluster.builder("x").listener(TestCluster.freeAddress()));
            FeedRecorder feed = FeedRecorder.following(first);

            put(first, "key", "1");
            feed.awaitAt(put(a, "key", "2"));
            assertThat(first.status().role()).isEqualTo(RaftStatus.Role.LISTENER);

            cluster.stop("x");
            put(a, "key", "3");
            assertThat(value(cluster.start(cluster.builder("y").listener(TestCluster.freeAddress())), "key"))
                    .isEqualTo("3");
            remove(a, "x");
            awaitMembers(a, "a", "y");
        }
    }

    @Test
    @DisplayName("A6: the cluster rejects changes that would displace a running member or lose the majority")
    void harmfulChangesAreRejected() {
        try (TestCluster cluster = new TestCluster("a", "b", "c").startAll();
                TestCluster twin = new TestCluster()) {
            RaftSyncBackend a = cluster.member("a");
            twin.voters.putAll(cluster.voters);
            twin.assignAddress("c");
            twin.start("c");
            twin.awaitProblem("c", "still running");
            assertRejected(() -> a.addMember("d", twin.address("c")), "is configured as 'c'");
            twin.stop("c");

            cluster.stop("c");

            assertRejected(() -> a.removeMember("b"), "no majority");
            assertRejected(() -> a.removeMember("d"), "'d' is not among the members [a, b, c]");
            awaitMembers(a, "a", "b", "c");
        }
    }

    @Test
    void uninvitedVoterIsRefusedUntilItIsAdded() {
        try (TestCluster cluster = new TestCluster("a").startAll()) {
            String address = TestCluster.freeAddress();
            RaftSyncBackend b =
                    cluster.start(cluster.builder("b").members(Map.of("a", cluster.address("a"), "b", address)));
            cluster.awaitProblem("b", "add it as a member");
            assertThat(b.info().details()).containsEntry(BackendInfo.REFUSED, "true");

            retrying(() -> cluster.member("a").addMember("b", address));

            eventually().untilAsserted(() -> assertThat(b.info().details()).doesNotContainKey(BackendInfo.REFUSED));
        }
    }

    @Test
    void nodeWithAnotherClusterNameIsRefused() {
        try (TestCluster cluster = new TestCluster("a").startAll()) {
            RaftSyncBackend b =
                    cluster.start(cluster.builder("b").cluster("other").listener(TestCluster.freeAddress()));

            cluster.awaitProblem("b", "belongs to member");

            assertThat(b.info().details()).containsEntry(BackendInfo.REFUSED, "true");
        }
    }

    @Test
    @DisplayName("A7: two clusters with the same name never mix their members or their data")
    void clustersWithTheSameNameStayApart() {
        try (TestCluster cluster = new TestCluster("a", "b", "c").startAll();
                TestCluster other = new TestCluster("c").startAll()) {
            cluster.stop("c");
            assertRejected(() -> cluster.member("a").addMember("c", other.address("c")), "another cluster");
            other.stop("c");

            assertThatThrownBy(() -> cluster.start(cluster.builder("c").members(Map.of())))
                    .hasMessageContaining("no members are configured");

            assertThatThrownBy(() -> other.start(other.builder("c").members(cluster.voters)))
                    .isInstanceOfSatisfying(
                            RaftStartupException.class,
                            e -> assertThat(e.reason()).isEqualTo(Reason.OTHER_CLUSTER));
        }
    }

    @Test
    void closingMemberLogsNoErrorForTheMessagesOfItsSuccessor() {
        Logger ratis = (Logger) LoggerFactory.getLogger("org.apache.ratis");
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.list = new CopyOnWriteArrayList<>();
        events.start();
        try (TestCluster cluster = new TestCluster("a", "b", "c").startAll()) {
            ratis.addAppender(events);
            for (int i = 0; i < 3; i++) {
                String leader = cluster.leader();
                put(cluster.member(leader), "key", leader);
                cluster.stop(leader);
                assertThat(value(cluster.start(leader), "key")).isEqualTo(leader);
            }
        } finally {
            ratis.detachAppender(events);
        }

        assertThat(events.list)
                .filteredOn(event -> event.getLevel().equals(Level.ERROR))
                .extracting(ILoggingEvent::getThrowableProxy)
                .noneMatch(cause ->
                        cause != null && String.valueOf(cause.getMessage()).contains("current state is CLOS"));
    }

    @Test
    void newMemberReachesAFounderThatStartedWithoutAnAddress() {
        try (TestCluster cluster = new TestCluster()) {
            put(cluster.start("a"), "key", "alone");
            cluster.stop("a");
            Stream.of("a", "b").forEach(cluster::assignAddress);
            RaftSyncBackend a = cluster.start("a");
            cluster.start("b");
            retrying(() -> a.addMember("b", cluster.address("b")));

            for (String round : List.of("joined", "restarted")) {
                eventually().until(() -> {
                    answer(a.node().router().handOver());
                    return cluster.leader().equals("b");
                });
                put(cluster.member("b"), "key", round);
                assertThat(value(a, "key")).isEqualTo(round);
                cluster.stop("b");
                cluster.start("b");
            }
        }
    }

    /** After an unknown outcome, the repeated call may find the member already removed. */
    private static void remove(RaftSyncBackend via, String name) {
        retrying(() -> via.removeMember(name)
                .exceptionallyCompose(failure ->
                        failure.toString().contains("is not among") ? completedFuture(null) : failedFuture(failure)));
        eventually()
                .until(() -> via.status().members().stream()
                        .noneMatch(member -> member.name().equals(name)));
    }

    private static void assertRejected(Supplier<CompletionStage<Void>> change, String reason) {
        assertThatThrownBy(() -> retrying(change))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining(reason);
    }

    private static void awaitMembers(RaftSyncBackend member, String... names) {
        eventually()
                .untilAsserted(() -> assertThat(member.status().members())
                        .extracting(RaftStatus.Member::name)
                        .containsExactly(names));
    }
}
