package io.distsync.backend.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.raft.internal.disk.FormedCluster;
import io.distsync.backend.raft.internal.disk.Identity;
import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.backend.raft.internal.state.Lineage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BootstrapRuleTest {

    private static final List<String> VOTERS = List.of("a", "b", "c");

    private final FormedCluster existing = new FormedCluster(new UUID(1, 1), List.of(peer("a"), peer("b"), peer("c")));

    @Test
    void onlyTheFirstVoterFormsTheCluster() {
        assertThat(decide("a", empty("b"), empty("c"))).isEqualTo(new BootstrapRule.Form(existing.founders()));
        assertWaits(decide("b", empty("a"), empty("c")), "'a' has not formed");
    }

    @Test
    void oneSilentVoterPreventsANewCluster() {
        assertWaits(decide("a", empty("b")), "[c] did not reply");
    }

    @Test
    void oneMemberWithDataDecidesTheCluster() {
        assertThat(decide("a", empty("b"), in(existing, "c"))).isEqualTo(new BootstrapRule.Adopt(existing));
    }

    @Test
    void contradictoryRepliesPreventAnyStart() {
        assertWaits(
                decide("a", in(existing, "b"), in(new FormedCluster(new UUID(2, 2), List.of()), "c")),
                "different clusters");
        assertWaits(
                decide(
                        "a",
                        empty("b"),
                        new Reply.Greeting(empty("c").identity(), List.of("c", "d"), false, Lineage.EMPTY)),
                "[c, d]");
        assertWaits(
                decide(
                        "a",
                        new Reply.Greeting(new Identity("other", peer("b"), existing), VOTERS, false, Lineage.EMPTY)),
                "cluster 'other'");
    }

    @Test
    void onlyAFoundingDirectoryStartsAsAVoter(@TempDir Path directory) {
        assertThat(existing.initialGroup(peer("b"), directory).getPeers()).hasSize(3);
        assertThat(existing.initialGroup(new Peer("b~2", "b:1", true), directory)
                        .getPeers())
                .isEmpty();
    }

    private static BootstrapRule.Decision decide(String self, Reply.Greeting... replies) {
        Map<String, Reply.Greeting> greetings = new TreeMap<>();
        Stream.of(replies)
                .forEach(reply -> greetings.put(reply.identity().self().name(), reply));
        return BootstrapRule.decide(empty(self), greetings);
    }

    private static void assertWaits(BootstrapRule.Decision decision, String reason) {
        assertThat(decision)
                .isInstanceOfSatisfying(
                        BootstrapRule.Wait.class,
                        wait -> assertThat(wait.reason()).contains(reason));
    }

    private static Reply.Greeting empty(String name) {
        return in(null, name);
    }

    private static Reply.Greeting in(@Nullable FormedCluster cluster, String name) {
        return new Reply.Greeting(new Identity("cluster", peer(name), cluster), VOTERS, false, Lineage.EMPTY);
    }

    private static Peer peer(String name) {
        return new Peer(name + "~1", name + ":1", true);
    }
}
