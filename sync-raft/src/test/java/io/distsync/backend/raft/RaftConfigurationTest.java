package io.distsync.backend.raft;

import static io.distsync.backend.raft.ScriptedLeader.configuration;
import static io.distsync.backend.raft.ScriptedLeader.filler;
import static io.distsync.backend.raft.TestCluster.put;
import static io.distsync.backend.raft.TestCluster.value;
import static io.distsync.backend.raft.TestCluster.writeUntilSnapshot;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.testsupport.tier.FullBuildTest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The founder "a" of a grown cluster must never count votes with a configuration that is older than its log. */
@FullBuildTest
class RaftConfigurationTest {

    private final TestCluster cluster = new TestCluster().with(builder -> builder.snapshotThresholdBytes(16 << 10));

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    @DisplayName("A10: the founder of a grown cluster keeps all members while it receives a snapshot")
    void founderKeepsTheMembersDuringATransfer() {
        cluster.grow("b", "c");
        for (int restart = 0; restart < 2; restart++) {
            cluster.stop("a");
            Stream.of("b", "c", "b", "c").forEach(name -> writeUntilSnapshot(cluster.member(name)));
            put(cluster.member("b"), "key", "round " + restart);
            Queue<List<String>> seen = new ConcurrentLinkedQueue<>();
            CompletableFuture<RaftSyncBackend> founder = new CompletableFuture<>();
            try (LogHook hook = LogHook.on("set new configuration", () -> seen.add(members(founder.join())))) {
                founder.complete(cluster.start("a"));
                assertThat(value(founder.join(), "key")).isEqualTo("round " + restart);
                assertThat(hook.calls()).isPositive();
            }
            assertThat(seen).containsOnly(List.of("a", "b", "c"));
        }
    }

    @Test
    @DisplayName("A10: the entries after a snapshot do not bring back the members from before it")
    void configurationThatIsNewerThanTheSnapshotStays() {
        try (ScriptedLeader leader = replaceLeader()) {
            leader.install(TermIndex.valueOf(100, 900), configuration(100, 950, voters("x", "y")));
            leader.append(100, TermIndex.valueOf(100, 900), filler(100, 901));

            assertThat(members(cluster.member("a"))).containsExactly("a", "x", "y");
        }
        cluster.stop("a");
        assertThat(members(cluster.start("a"))).containsExactly("a", "x", "y");
    }

    @Test
    @DisplayName("A10: a batch that replaces conflicting entries keeps its configuration")
    void configurationInAConflictingBatchStays() {
        try (ScriptedLeader leader = replaceLeader()) {
            TermIndex base = TermIndex.valueOf(100, 900);
            leader.install(base, configuration(100, 800, voters("x", "y")));
            leader.append(100, base, filler(100, 901), filler(100, 902));
            leader.append(101, base, filler(101, 901), configuration(101, 902, voters("y", "z")));

            assertThat(members(cluster.member("a"))).containsExactly("a", "y", "z");
        }
    }

    @Test
    @DisplayName("A10: a repeated batch does not remove the configuration of a later entry")
    void configurationAfterARepeatedBatchStays() {
        try (ScriptedLeader leader = replaceLeader()) {
            TermIndex base = TermIndex.valueOf(100, 900);
            leader.install(base, configuration(100, 800, voters("x", "y")));
            leader.append(100, base, filler(100, 901), configuration(100, 902, voters("y", "z")));
            leader.append(100, base, filler(100, 901));

            assertThat(members(cluster.member("a"))).containsExactly("a", "y", "z");
        }
    }

    @Test
    void snapshotOfADeposedLeaderDoesNotChangeTheMembers() {
        try (ScriptedLeader leader = replaceLeader()) {
            leader.install(TermIndex.valueOf(100, 900), configuration(100, 800, voters("x", "y")));

            assertThat(leader.install(TermIndex.valueOf(99, 950), configuration(99, 700, voters())))
                    .isEqualTo(InstallSnapshotResult.NOT_LEADER);
            assertThat(members(cluster.member("a"))).containsExactly("a", "x", "y");
        }
    }

    @Test
    void memberSkipsASnapshotThatItsLogCovers() {
        try (ScriptedLeader leader = replaceLeader()) {
            TermIndex base = TermIndex.valueOf(100, 900);
            LogEntryProto members = configuration(100, 800, voters("x", "y"));
            leader.install(base, members);
            leader.append(100, base, filler(100, 901), filler(100, 902));

            assertThat(leader.install(TermIndex.valueOf(100, 901), members))
                    .isEqualTo(InstallSnapshotResult.ALREADY_INSTALLED);
            leader.append(100, TermIndex.valueOf(100, 902), filler(100, 903));
        }
    }

    @Test
    void memberRefusesASnapshotUntilItHasLoadedThePreviousOne() {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        try (ScriptedLeader leader = replaceLeader();
                LogHook hook = LogHook.on("Latest snapshot is", resumed::join)) {
            LogEntryProto members = configuration(100, 800, voters("x", "y"));
            leader.install(TermIndex.valueOf(100, 900), members);
            eventually().until(() -> hook.calls() > 0);

            assertThatThrownBy(() -> leader.install(TermIndex.valueOf(100, 950), members))
                    .hasMessageContaining("still loading");
            resumed.complete(null);
            eventually()
                    .ignoreExceptions()
                    .until(() -> leader.install(TermIndex.valueOf(100, 950), members) == InstallSnapshotResult.SUCCESS);
            eventually().until(() -> cluster.member("a").status().appliedIndex() == 950);
        } finally {
            resumed.complete(null);
        }
    }

    @Test
    void memberRestartsIfRatisDoesNotLoadAnInstalledSnapshot() throws IOException {
        put(cluster.start("a"), "key", "1");
        RunningGroup stuck = cluster.group("a");
        Files.createDirectories(
                stuck.machine().getStateMachineStorage().getTmpDir().toPath());

        stuck.machine().pause();

        eventually().until(() -> !cluster.group("a").machine().isPaused());
        assertThat(value(cluster.member("a"), "key")).isEqualTo("1");
    }

    @Test
    @DisplayName("A10: a member recovers its members from the remaining copy, and does not vote if it has none")
    void lostMembershipIsRecoveredOrRefused() throws IOException {
        cluster.grow("b", "c");
        writeUntilSnapshot(cluster.member("a"));
        writeUntilSnapshot(cluster.member("a"));
        cluster.stopAll();

        for (String file : List.of("raft-meta\\.conf", "membership")) {
            empty(file);
            assertThat(members(cluster.start("a"))).containsExactly("a", "b", "c");
            cluster.stop("a");
        }
        empty("raft-meta\\.conf|membership");
        assertThat(cluster.start("a").status().role()).isEqualTo(RaftStatus.Role.DOWN);
        cluster.awaitProblem("a", "list of members");
    }

    @Test
    @DisplayName("A12: a member that has lost its term and its vote does not vote")
    void lostVoteCountsAsDamage() throws IOException {
        cluster.grow("b", "c");
        cluster.stopAll();

        empty("raft-meta");

        assertThat(cluster.start("a").status().role()).isEqualTo(RaftStatus.Role.DOWN);
        cluster.awaitProblem("a", "the term and the vote are missing");
    }

    private void empty(String pattern) throws IOException {
        assertThat(cluster.files("a", pattern)).isNotEmpty();
        for (File file : cluster.files("a", pattern)) {
            Files.write(file.toPath(), new byte[0]);
        }
    }

    /** Leaves "a" without a majority, and takes the place of the other voter. */
    private ScriptedLeader replaceLeader() {
        cluster.grow("b");
        String id = cluster.member("b").node().router().id();
        cluster.stopAll();
        return new ScriptedLeader(
                id, cluster.start("a").node().router().greeting().identity());
    }

    private List<Peer> voters(String... others) {
        return Stream.concat(
                        Stream.of(cluster.member("a")
                                .node()
                                .router()
                                .greeting()
                                .identity()
                                .self()),
                        Stream.of(others).map(name -> new Peer(name + "~1", TestCluster.freeAddress(), true)))
                .toList();
    }

    private static List<String> members(RaftSyncBackend member) {
        return member.status().members().stream().map(RaftStatus.Member::name).toList();
    }
}
