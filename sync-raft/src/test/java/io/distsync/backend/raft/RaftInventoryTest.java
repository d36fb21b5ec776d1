package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.answer;
import static io.distsync.backend.raft.TestCluster.apply;
import static io.distsync.backend.raft.TestCluster.commit;
import static io.distsync.backend.raft.TestCluster.put;
import static io.distsync.backend.raft.TestCluster.value;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourceQuery;
import io.distsync.admin.StaleActionException;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.tier.FullBuildTest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The kind {@code raft} and its actions, on one cluster that each test leaves healthy. */
@FullBuildTest
class RaftInventoryTest {

    private static final TestCluster CLUSTER = new TestCluster("a", "b", "c");

    @BeforeAll
    static void start() {
        CLUSTER.startAll();
    }

    @AfterAll
    static void stop() {
        CLUSTER.close();
    }

    @Test
    @DisplayName("A16: every member lists all members with their role and state")
    void everyMemberListsAllMembers() {
        for (String asked : CLUSTER.voters.keySet()) {
            eventually().untilAsserted(() -> {
                String leader = CLUSTER.leader();
                List<Resource> members =
                        kind(asked).list(ResourceQuery.defaults()).resources();

                assertThat(members).extracting(Resource::id).containsExactly("a", "b", "c");
                for (Resource member : members) {
                    boolean leads = member.id().equals(leader);
                    assertThat(member.details())
                            .containsEntry("address", CLUSTER.address(member.id()))
                            .containsEntry("role", leads ? "leader" : "follower")
                            .containsEntry("state", "up")
                            .containsEntry("lag", 0L);
                    assertThat(member.problems()).isEmpty();
                    assertThat(member.actions())
                            .extracting(Resource.Offer::name)
                            .isEqualTo(leads ? List.of("snapshot") : List.of("lead", "snapshot"));
                }
            });
        }
    }

    @Test
    @DisplayName("A17: a follower moves the leadership to a third member, and the same action is then stale")
    void leadershipMovesOnce() {
        String first = CLUSTER.leader();
        String asked = CLUSTER.others(first).get(0);
        String successor = CLUSTER.others(first).get(1);
        Action back = new Action("raft", first, "lead", "", Long.toString(term(first)), Map.of());

        kind(asked).perform(offered(asked, successor, "lead"));

        assertThat(CLUSTER.leader()).isEqualTo(successor);
        assertThatThrownBy(() -> kind(asked).perform(back)).isInstanceOf(StaleActionException.class);
        assertThatThrownBy(() -> answer(CLUSTER.member(first).transferLeadership(first, term(successor) + 1)))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("the term is");
        assertThat(CLUSTER.leader()).isEqualTo(successor);
    }

    @Test
    @DisplayName("A17: commits and leases survive moves of the leadership under load")
    void commitsAndLeasesSurviveMoves() {
        AtomicBoolean moving = new AtomicBoolean(true);
        AtomicLong commits = new AtomicLong();
        RaftSyncBackend holder = CLUSTER.member("a");
        LeaseRule rule = LeaseRule.set("id", Duration.ofSeconds(20));
        apply(holder, commit(holder, Mutation.put("held", Payload.ofBytes(new byte[1]), rule)));
        List<Lease> lease = List.of(new Lease(TestCluster.TOPIC, "held", "id"));
        List<CompletableFuture<Void>> writers = CLUSTER.members().stream()
                .map(member -> CompletableFuture.runAsync(
                        () -> {
                            while (moving.get()) { // without retries, so that any failed call fails the test
                                assertThat(answer(member.commit(commit(member, Mutation.add("count", 1)))))
                                        .isInstanceOf(CommitResult.Committed.class);
                                commits.incrementAndGet();
                                assertThat(answer(member.keepAlive(lease))).isEmpty();
                            }
                        },
                        task -> new Thread(task).start()))
                .toList();

        try {
            for (int move = 0; move < 6; move++) {
                String successor = CLUSTER.others(CLUSTER.leader()).get(move % 2);
                moveLeaderTo(successor);
                long before = commits.get();
                eventually()
                        .until(() ->
                                commits.get() > before + 10 || writers.stream().anyMatch(CompletableFuture::isDone));
            }
        } finally {
            moving.set(false);
        }

        writers.forEach(TestCluster::answer);
        assertThat(value(holder, "count")).isEqualTo(Long.toString(commits.get()));
        apply(holder, commit(holder, Mutation.delete("held")));
        CLUSTER.awaitConvergence();
    }

    @Test
    @DisplayName("A18: a member takes a snapshot on the request of another one")
    void snapshotIsTakenByTheNamedMember() {
        put(CLUSTER.member("b"), "key", "1");
        long index = CLUSTER.group("b").topics().index();
        long other = CLUSTER.member("a").status().snapshotIndex();

        kind("a").perform(offered("a", "b", "snapshot"));

        assertThat(CLUSTER.member("b").status().snapshotIndex()).isGreaterThanOrEqualTo(index);
        assertThat(CLUSTER.files("b", TestCluster.SNAPSHOT)).hasSize(1);
        assertThat(CLUSTER.member("a").status().snapshotIndex()).isEqualTo(other);
        assertThatThrownBy(() -> kind("a").perform(new Action("raft", "b", "snapshot", "", "0", Map.of())))
                .isInstanceOf(StaleActionException.class);
    }

    @Test
    void invalidActionsAreRefused() {
        long term = term(CLUSTER.leader());
        RaftSyncBackend member = CLUSTER.member(CLUSTER.leader());

        assertThatThrownBy(() -> kind("a").perform(new Action("raft", "a", "stop", "", "1", Map.of())))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> kind("a").perform(new Action("raft", "a", "lead", "", "soon", Map.of())))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'soon'");
        assertThatThrownBy(() -> kind("a").perform(new Action("raft", "x", "lead", "", "1", Map.of())))
                .isInstanceOf(StaleActionException.class);
        assertThatThrownBy(() -> answer(member.transferLeadership("x", term)))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("[a, b, c]");
        assertThatThrownBy(() -> answer(member.takeSnapshot("x", term))).isInstanceOf(RejectedException.class);
    }

    @Test
    void laggingMemberIsAProblemAndCannotLead() {
        var status = new Reply.Status(RaftStatus.Role.FOLLOWER, 3, 10, 10, -1, true, null);

        Resource member = RaftInventory.describe(new Peer("b~1", "host:1", true), status, 1_001);

        assertThat(member.details()).containsEntry("state", "lagging");
        assertThat(member.problems()).containsExactly("This member is 1001 log entries behind.");
        assertThat(member.actions()).extracting(Resource.Offer::name).containsExactly("snapshot");
    }

    @Test
    @DisplayName("A16: a member without a majority lists the missing members and takes a snapshot")
    void listingNeedsNoMajority() {
        try (TestCluster cluster = new TestCluster("a", "b", "c")) {
            cluster.with(builder -> builder.requestTimeout(Duration.ofSeconds(4)));
            ResourceKind waiting = cluster.start("a").inventory(Duration.ofSeconds(30));
            assertThat(states(waiting)).containsExactly("joining", "unreachable", "unreachable");
            cluster.start("b");
            cluster.start("c");
            RaftSyncBackend leader = cluster.member(cluster.awaitCurrent().leader());
            List<String> others = cluster.others(leader.status().name());
            ResourceKind kind = leader.inventory(Duration.ofSeconds(30));

            cluster.stop(others.get(0));
            assertThatThrownBy(() -> answer(leader.transferLeadership(
                            others.get(0), leader.status().term())))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("does not reply");
            cluster.stop(others.get(1));
            cluster.awaitProblem(leader.status().name(), "no majority");

            assertThat(states(kind)).containsExactlyInAnyOrder("stale", "unreachable", "unreachable");
            assertThat(kind.list(ResourceQuery.defaults()).resources())
                    .allSatisfy(member -> assertThat(member.problems()).isNotEmpty());
            answer(leader.takeSnapshot(leader.status().name(), leader.status().term()));
            assertThat(leader.status().snapshotIndex()).isNotNegative();
        }
    }

    /** Under load, another member can win the election. A move with an unknown outcome or without a leader is repeated. */
    private static void moveLeaderTo(String successor) {
        eventually()
                .ignoreExceptionsMatching(
                        e -> e instanceof OutcomeUnknownException || e instanceof BackendUnavailableException)
                .untilAsserted(() -> {
                    if (!CLUSTER.leader().equals(successor)) {
                        kind("a").perform(offered("a", successor, "lead"));
                    }
                    assertThat(CLUSTER.leader()).isEqualTo(successor);
                });
    }

    private static List<Object> states(ResourceKind kind) {
        return kind.list(ResourceQuery.defaults()).resources().stream()
                .map(member -> requireNonNull(member.details().get("state")))
                .toList();
    }

    private static ResourceKind kind(String asked) {
        return CLUSTER.member(asked).inventory(Duration.ofSeconds(30));
    }

    private static long term(String name) {
        return CLUSTER.member(name).status().term();
    }

    /** Waits until both members follow the current leader, and accepts an offer. */
    private static Action offered(String asked, String name, String verb) {
        String leader = CLUSTER.leader();
        return eventually()
                .until(
                        () -> kind(asked).find(name, ResourceQuery.defaults()).stream()
                                .filter(member -> leader.equals(
                                        CLUSTER.member(asked).status().leader()))
                                .flatMap(member -> member.actions().stream()
                                        .filter(offer -> offer.name().equals(verb))
                                        .filter(offer -> offer.expected().equals(Long.toString(term(leader))))
                                        .map(offer -> Action.of("raft", member, offer)))
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }
}
