package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.raft.RaftStatus;
import io.distsync.error.SyncException;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.tier.FullBuildTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Injects faults into three member processes under load. Each case ends with {@link ClusterWorkload#verify}. The cases
 * share the processes, and the case after a failed one starts new processes.
 */
@FullBuildTest
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs prlimit and several loopback addresses")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class RaftFaultsTest {

    /** A value of 90 exceeds the pause after which Ratis would close its server by default. */
    private static final Duration PAUSE = Duration.ofSeconds(Long.getLong("sync.test.faults.pause", 3));

    @TempDir
    static Path directory;

    private static @Nullable ProcessCluster verified;

    private ProcessCluster cluster;
    private ClusterWorkload workload;

    @BeforeEach
    void startWorkload() throws IOException {
        cluster = verified != null
                ? verified
                : new ProcessCluster(Files.createTempDirectory(directory, "cluster"), "a", "b", "c");
        verified = null;
        workload = new ClusterWorkload(cluster);
        workload.awaitWrites(cluster.names());
        workload.awaitTurn();
    }

    @AfterEach
    void stopWorkload() {
        workload.close();
        if (verified == null) {
            cluster.close();
        }
    }

    @AfterAll
    static void stopCluster() {
        if (verified != null) {
            verified.close();
            verified = null;
        }
    }

    @Test
    void leaderIsKilledWithUnacknowledgedCommits() {
        String leader = cluster.awaitLeader();
        cluster.network().proxies().forEach(proxy -> proxy.delay(Duration.ofMillis(100)));
        cluster.awaitStatus(leader, "has a commit in flight", status -> status.pending() > 0);
        cluster.kill(List.of(leader));
        cluster.network().heal();
        workload.awaitWrites(cluster.except(leader));
        cluster.start(leader);
        verify();
    }

    @Test
    void pausedLeaderAnswersNoOutdatedRead() {
        String leader = cluster.awaitLeader();
        long end = System.nanoTime() + PAUSE.toNanos();
        cluster.pause(leader);
        do {
            workload.awaitWrites(cluster.except(leader));
        } while (System.nanoTime() - end < 0);
        cluster.network().partition(leader); // The leader wakes up without news of its successor.
        cluster.resume(leader);
        workload.assertCallsFail(List.of(leader));
        cluster.network().heal();
        verify();
    }

    @Test
    void isolatedLeaderFailsCallsAndMarksItsViewsStale() {
        isolate(cluster, workload, cluster.awaitLeader());
        verify();
    }

    @Test
    void isolatedFollowerFailsCallsAndMarksItsViewsStale() {
        isolate(cluster, workload, cluster.awaitFollower());
        verify();
    }

    /** A minority with more than one member needs five voters. */
    @Test
    void leaderIsCutOffTogetherWithAMinority(@TempDir Path other) {
        verify();
        try (ProcessCluster five = new ProcessCluster(other, "a", "b", "c", "d", "e");
                ClusterWorkload load = new ClusterWorkload(five)) {
            load.awaitWrites(five.names());
            String leader = five.awaitLeader();
            isolate(five, load, leader, five.except(leader).get(0));
            load.verify();
        }
    }

    @Test
    void leaderReceivesCallsButCannotReplicate() {
        String leader = cluster.awaitLeader();
        cluster.network().holdCallsFrom(leader);
        workload.awaitWrites(cluster.except(leader));
        cluster.network().heal();
        verify();
    }

    @Test
    void leaderReplicatesButReceivesNoCalls() {
        String leader = cluster.awaitLeader();
        cluster.network().holdCallsTo(leader);
        workload.awaitWrites(cluster.except(leader));
        cluster.network().heal();
        verify();
    }

    @Test
    void callsFailEverywhereWithoutAMajority() {
        cluster.names().forEach(cluster.network()::partition);
        workload.assertCallsFail(cluster.names());
        cluster.network().heal();
        verify();
    }

    @Test
    void messagesAreDelayedAndLost() {
        List<FaultProxy> proxies = cluster.network().proxies();
        List<Consumer<FaultProxy>> losses =
                List.of(proxy -> proxy.loseReplies(1), proxy -> proxy.loseRequests(1), FaultProxy::cut);
        proxies.forEach(proxy -> proxy.delay(Duration.ofMillis(5L * proxies.indexOf(proxy))));
        for (Consumer<FaultProxy> loss : losses) {
            int before = proxies.stream().mapToInt(FaultProxy::faults).sum();
            proxies.forEach(loss);
            workload.awaitWrites(cluster.names());
            assertThat(proxies.stream().mapToInt(FaultProxy::faults).sum()).isGreaterThan(before);
        }
        cluster.network().heal();
        verify();
    }

    @Test
    void allMembersAreKilledAndRecoverFromSnapshotAndLog() {
        awaitNewSnapshots(cluster.names());
        workload.awaitWrites(cluster.names());
        cluster.kill(cluster.names());
        cluster.names().forEach(cluster::start);
        verify();
    }

    @Test
    void allMembersShutDownAtOnce() {
        cluster.stop(cluster.names());
        cluster.names().forEach(cluster::start);
        verify();
    }

    @Test
    void rollingRestartKeepsTheMajority() {
        for (String member : cluster.names()) {
            cluster.stop(List.of(member));
            workload.awaitWrites(cluster.except(member));
            cluster.start(member);
            cluster.awaitStatus(member, "is ready", RaftStatus::ready);
        }
        verify();
    }

    @Test
    void memberWithAnEmptyDiskDoesNotVoteForALaggingMember() throws IOException {
        awaitNewSnapshots(cluster.names());
        cluster.network().partition("c");
        workload.awaitWrites(List.of("a", "b"));
        cluster.kill(List.of("b"));
        cluster.replaceDisk("b");
        cluster.pause("a");
        cluster.network().proxies().forEach(FaultProxy::cut);
        cluster.network().heal();
        cluster.start("b");

        workload.assertCallsFail(List.of("b", "c"));
        assertThat(cluster.on("b").status().role()).isEqualTo(RaftStatus.Role.JOINING);

        cluster.resume("a");
        verify();
    }

    @Test
    void laggingMemberCatchesUpFromASnapshot() {
        String lagging = cluster.awaitFollower();
        cluster.network().partition(lagging);
        List<String> others = cluster.except(lagging);
        workload.awaitWrites(others);
        cluster.purgeLogs(others);
        cluster.network().proxies().forEach(FaultProxy::cut);
        cluster.network().heal();
        verify();
    }

    @Test
    void leaderWithAFullDiskGivesUpAndRecoversWithoutARestart() throws IOException {
        String leader = cluster.awaitLeader();
        cluster.fillDisk(leader);
        cluster.awaitStatus(
                leader,
                "reports the disk",
                status -> status.problem() != null && status.role() != RaftStatus.Role.LEADER);
        workload.awaitWrites(cluster.except(leader));
        cluster.freeDisk(leader);
        cluster.awaitStatus(leader, "has recovered", status -> status.problem() == null);
        verify();
    }

    @Test
    void allDisksAreFullAndThenHaveSpace() throws IOException {
        for (String member : cluster.names()) {
            cluster.fillDisk(member);
        }
        cluster.names()
                .forEach(member ->
                        cluster.awaitStatus(member, "has lost the majority", status -> !status.hasMajority()));
        for (String member : cluster.names()) {
            cluster.freeDisk(member);
        }
        verify();
    }

    @Test
    void candidatesCannotStoreTheirTermAndThenHaveSpace() throws IOException {
        String leader = cluster.awaitLeader();
        List<String> others = cluster.except(leader);
        cluster.pause(leader);
        for (String member : others) {
            cluster.fillDisk(member);
        }
        eventually("a candidate has failed")
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(SyncException.class)
                .until(() -> others.stream()
                        .anyMatch(member -> String.valueOf(
                                        cluster.on(member).status().problem())
                                .contains("failed")));
        for (String member : others) {
            cluster.freeDisk(member);
        }
        workload.awaitWrites(others);
        cluster.resume(leader);
        verify();
    }

    @Test
    void clockJumpsAndLeaderChangesNeitherExpireNorFreezeLeases() {
        putLeased("long", Duration.ofHours(1));
        for (int days : new int[] {365, -365, 0}) {
            cluster.names().forEach(member -> cluster.on(member).shiftClock(Duration.ofDays(days)));
            workload.awaitWrites(cluster.names());
            putLeased("short", Duration.ofSeconds(1));
            String leader = cluster.awaitLeader();
            cluster.pause(leader);
            workload.awaitWrites(cluster.except(leader));
            cluster.resume(leader);
            eventually("the short lease expires")
                    .pollInterval(Duration.ofMillis(50))
                    .ignoreExceptionsInstanceOf(SyncException.class)
                    .until(() -> !cluster.on(leader).exists("short"));
            eventually("the long lease remains")
                    .pollInterval(Duration.ofMillis(50))
                    .ignoreExceptionsInstanceOf(SyncException.class)
                    .until(() -> cluster.on(leader).exists("long"));
        }
        verify();
    }

    private static void isolate(ProcessCluster cluster, ClusterWorkload workload, String... minority) {
        cluster.network().partition(minority);
        workload.awaitWrites(cluster.except(minority));
        workload.assertCallsFail(List.of(minority));
        for (String member : minority) {
            eventually(member + " is stale")
                    .pollInterval(Duration.ofMillis(50))
                    .ignoreExceptionsInstanceOf(SyncException.class)
                    .until(() -> !cluster.on(member).isCurrent(workload.topic()));
        }
        cluster.network().heal();
    }

    private void putLeased(String key, Duration timeToLive) {
        eventually(key + " is written")
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(SyncException.class)
                .untilAsserted(() -> cluster.on("a").putLeased(key, timeToLive));
    }

    private void awaitNewSnapshots(List<String> members) {
        MemberOperations writer = cluster.on(members.get(0));
        long applied = writer.status().appliedIndex();
        eventually("each member has a new snapshot")
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(SyncException.class)
                .until(() -> {
                    writer.pad(RaftMemberProcess.SNAPSHOT_THRESHOLD_BYTES);
                    return members.stream()
                            .allMatch(member -> cluster.on(member).status().snapshotIndex() > applied);
                });
    }

    private void verify() {
        workload.verify();
        verified = cluster;
    }
}
