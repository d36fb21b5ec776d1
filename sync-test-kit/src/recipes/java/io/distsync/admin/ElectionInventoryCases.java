package io.distsync.admin;

import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Mutation;
import io.distsync.election.Candidacy;
import io.distsync.election.CandidateOptions;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.testsupport.prerequisite.Needs;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The cases for the kind {@code elections}. */
abstract class ElectionInventoryCases extends CoordinationTestBase {

    private static final CandidateOptions OPTIONS = CandidateOptions.defaults().withLease(Duration.ofHours(1));

    private final List<RevocationReason> revocations = new CopyOnWriteArrayList<>();

    @Override
    ResourceKind kindOf(Node node) {
        return node.elections.inventory();
    }

    private Candidacy join(Node node, int priority, Runnable whenElected) {
        Candidacy candidacy = node.elections.join(name, OPTIONS.withPriority(priority), new LeadershipListener() {
            @Override
            public void elected(LeaderTerm term) {
                whenElected.run();
            }

            @Override
            public void revoked(LeaderTerm term, RevocationReason reason) {
                revocations.add(reason);
            }
        });
        assertThat(candidacy.whenDecided()).succeedsWithin(BOUND);
        return candidacy;
    }

    private Candidacy join(Node node, int priority) {
        return join(node, priority, () -> {});
    }

    private void awaitCandidates(Node... expected) {
        eventually()
                .untilAsserted(() -> assertThat(column("candidates", "owner"))
                        .containsExactlyElementsOf(
                                List.of(expected).stream().map(Node::name).toList()));
    }

    private static LeaderTerm awaitTerm(Candidacy candidacy) {
        eventually().until(candidacy::isLeader);
        return candidacy.term().orElseThrow();
    }

    @Test
    @DisplayName("O17: an election shows its leader, and its candidates in the order of their election")
    void leaderAndCandidates() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        Candidacy leader = join(a, 0);
        LeaderTerm term = awaitTerm(leader);
        Candidacy low = join(a, 0);
        awaitCandidates(a);
        Candidacy high = join(b, 1);
        awaitCandidates(b, a);

        Resource election = list(name).get(0);
        Map<?, ?> shown = (Map<?, ?>) Objects.requireNonNull(election.details().get("leader"));
        assertThat(List.of(shown.get("owner"), shown.get("token")))
                .isEqualTo(List.of(a.name(), term.token().toString()));
        assertThat(election.details()).containsEntry("candidateCount", 2);
        assertThat(election.problems()).isEmpty();

        List.of(low, high, leader).forEach(Candidacy::close);
        assertThat(list(name)).isEmpty();
    }

    @Test
    @DisplayName("O18: a sole leader that steps down leads again, and the action does not hit its next term")
    void soleLeader() {
        Candidacy leader = join(new Node(nodes), 0);
        LeaderTerm first = awaitTerm(leader);
        assertWarnsAboutFencing();
        Action stepDown = offered("step-down");

        kind.perform(stepDown);

        eventually().until(() -> revocations.equals(List.of(RevocationReason.GONE)));
        assertThat(awaitTerm(leader).token()).isGreaterThan(first.token());
        assertStale(stepDown);
    }

    @Test
    @DisplayName("O18: a leader with the highest priority does not take its place back from a slower candidate")
    @Needs(CONNECTION)
    void slowSuccessor() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        awaitTerm(join(a, 9));
        Candidacy slow = join(b, 0);
        awaitCandidates(b);
        b.cut();

        kind.perform(offered("step-down"));

        eventually().until(() -> !revocations.isEmpty());
        eventually()
                .during(Duration.ofMillis(200))
                .untilAsserted(() ->
                        assertThat(find().problems()).singleElement().asString().contains("candidates but no leader"));
        b.heal();
        awaitTerm(slow);
        awaitCandidates(a);
    }

    @Test
    @DisplayName("O18: a leader steps down although it hangs in its listener")
    void hungLeader() {
        Node a = new Node(nodes);
        CompletableFuture<Void> hang = new CompletableFuture<>();
        try {
            CompletableFuture<Void> hanging = new CompletableFuture<>();
            Candidacy hung = join(a, 0, () -> {
                hanging.complete(null);
                hang.join();
            });
            assertThat(hanging).succeedsWithin(BOUND);
            Candidacy next = join(operator, 0);
            awaitCandidates(operator);

            kind.perform(offered("step-down"));

            awaitTerm(next);
            eventually().until(() -> !hung.isLeader());
        } finally {
            hang.complete(null);
        }
        awaitCandidates(a);
    }

    @Test
    @DisplayName("O18: a leader that is cut off is replaced, and becomes a candidate when it returns")
    @Needs(CONNECTION)
    void cutOffLeader() {
        Node a = new Node(nodes);
        LeaderTerm old = awaitTerm(join(a, 0));
        Candidacy next = join(operator, 0);
        awaitCandidates(operator);
        a.cut();

        kind.perform(offered("step-down"));

        LeaderTerm term = awaitTerm(next);
        assertThat(term.token()).isGreaterThan(old.token());
        assertThat(old.isValid()).isTrue();
        a.heal();
        awaitCandidates(a);
        assertThat(old.isValid()).isFalse();
        assertThat(term.isValid()).isTrue();
    }

    @Test
    @DisplayName("O13: an undecodable candidate is a problem of its election")
    void undecodableEntry() {
        tamper("election:" + name, garbage("candidate/1"));

        assertThat(list(name).get(0).problems()).containsExactly("The entry 'candidate/1' cannot be decoded.");
        tamper("election:" + name, Mutation.delete("candidate/1"));
    }
}
