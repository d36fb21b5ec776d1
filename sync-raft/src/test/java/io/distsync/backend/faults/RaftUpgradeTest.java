package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.raft.RaftStatus;
import io.distsync.backend.raft.internal.state.Command;
import io.distsync.error.NotAppliedException;
import io.distsync.error.SyncException;
import io.distsync.testsupport.tier.FullBuildTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three members from the previous release to this build, one at a time and under load. While one member is
 * down, the other two run the same release. That release therefore leads, and it sends any snapshot.
 */
@FullBuildTest
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class RaftUpgradeTest {

    private static final Release OLD = Release.previous();
    private static final Release NEW = Release.current();

    private ProcessCluster cluster;

    @BeforeEach
    void createCluster(@TempDir Path directory) {
        cluster = new ProcessCluster(directory, MemberNetwork.direct("a", "b", "c"));
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    @Test
    void foundersAreUpgradedWhileEachReleaseLeads() {
        cluster.startAll(OLD);
        upgradeWhileEachReleaseLeads();
    }

    @Test
    void grownClusterIsUpgradedWhileEachReleaseLeads() {
        cluster.growFromOneNode(OLD);
        upgradeWhileEachReleaseLeads();
    }

    private void upgradeWhileEachReleaseLeads() {
        WrittenSample before = WrittenSample.write(cluster.on("a"), "before");
        try (ClusterWorkload workload = new ClusterWorkload(cluster)) {
            workload.awaitWrites(cluster.names());

            cluster.restart("a", NEW);
            awaitWritesLedBy(OLD, workload);
            awaitClock("a");
            cluster.restart("b", NEW);
            awaitWritesLedBy(NEW, workload);
            contendUntilLogHasAPlace("c");
            awaitClock("a");
            WrittenSample during = WrittenSample.write(cluster.on("b"), "during");
            during.assertWholeOn(cluster.on("c"));
            cluster.restart("c", NEW);

            workload.verify();
            assertWholeEverywhere(before, during);
        }
    }

    @Test
    void newMemberTakesTurnsUnderAnOldLeaderAndIsRolledBack() {
        cluster.startAll(OLD);
        cluster.restart("a", NEW);
        try (ClusterWorkload workload = new ClusterWorkload(cluster)) {
            awaitWritesLedBy(OLD, workload);
            contendUntilLogHasAPlace("a");

            cluster.restart("a", OLD);
            workload.verify();
        }
    }

    /** Updates one state on all members at once. Each update must have a revision of its own. */
    private void contendUntilLogHasAPlace(String member) {
        String topic = "contended-" + UUID.randomUUID();
        Queue<Long> revisions = new ConcurrentLinkedQueue<>();
        eventually("the log has a place").until(() -> {
            cluster.names().stream()
                    .map(name -> CompletableFuture.runAsync(
                            () -> updateRepeatedly(name, topic, revisions), task -> new Thread(task).start()))
                    .toList()
                    .forEach(CompletableFuture::join);
            return logContains(member, Command.Queue.Step.APPEND.name());
        });
        assertThat(revisions).isNotEmpty().doesNotHaveDuplicates();
    }

    private void updateRepeatedly(String member, String topic, Queue<Long> revisions) {
        try {
            for (int i = 0; i < 10; i++) {
                revisions.add(cluster.on(member)
                        .update(topic, member, UUID.randomUUID().toString())
                        .state()
                        .version()
                        .revision());
            }
        } catch (SyncException e) {
            // An election may fail a call.
        }
    }

    private boolean logContains(String member, String text) {
        try (Stream<Path> files = Files.walk(cluster.directory(member))) {
            Optional<Path> open = files.filter(file -> file.toString().contains("log_inprogress"))
                    .findAny();
            return open.isPresent()
                    && Files.readString(open.get(), StandardCharsets.ISO_8859_1).contains(text);
        } catch (IOException | UncheckedIOException e) {
            return false; // The member has just renamed or deleted a file.
        }
    }

    @Test
    void laggingMembersReceiveSnapshotsOfTheOtherRelease() throws IOException {
        upgradeWithSnapshots(member -> {});
    }

    @Test
    void membersWithEmptyDisksJoinTheOtherRelease() throws IOException {
        upgradeWithSnapshots(cluster::replaceDisk);
    }

    private void upgradeWithSnapshots(Maintenance maintenance) throws IOException {
        cluster.startAll(OLD);
        try (ClusterWorkload workload = new ClusterWorkload(cluster)) {
            workload.awaitWrites(cluster.names());

            WrittenSample fromOld = returnThroughSnapshot("a", NEW, maintenance);
            workload.awaitWrites(cluster.names());
            cluster.restart("b", NEW);
            WrittenSample fromNew = returnThroughSnapshot("c", OLD, maintenance);
            workload.awaitWrites(cluster.names());
            cluster.restart("c", NEW);

            workload.verify();
            assertWholeEverywhere(fromOld, fromNew);
        }
    }

    /** Stops a member, and starts it on a release when the others have a new sample in their snapshots only. */
    private WrittenSample returnThroughSnapshot(String member, Release release, Maintenance maintenance)
            throws IOException {
        List<String> others = cluster.except(member);
        cluster.stop(List.of(member));
        maintenance.perform(member);
        WrittenSample missed = WrittenSample.write(cluster.on(others.get(0)), "missed-by-" + member);
        cluster.purgeLogs(others);

        cluster.start(member, release);
        cluster.awaitStatus(member, "is ready", RaftStatus::ready);
        missed.assertWholeOn(cluster.on(member));
        cluster.awaitStatus(
                member,
                "is a voter",
                status -> status.members().stream().anyMatch(each -> each.name().equals(member) && each.voter()));
        return missed;
    }

    /** Waits until all members have acknowledged writes within one term of a leader that runs the release. */
    private void awaitWritesLedBy(Release release, ClusterWorkload workload) {
        for (int attempts = 0; ; attempts++) {
            assertThat(attempts).as("attempts to keep a leader of %s", release).isLessThan(20);
            String leader = cluster.awaitLeader();
            RemoteMember process = cluster.member(leader);
            if (!process.release().equals(release)) {
                cluster.restart(leader, process.release());
                continue;
            }
            RaftStatus first = process.operations().status();
            workload.awaitWrites(cluster.names());
            RaftStatus last = process.operations().status();
            if (last.role() == RaftStatus.Role.LEADER && last.term() == first.term()) {
                return;
            }
        }
    }

    /** An election can fail a single read. */
    private void awaitClock(String member) {
        eventually()
                .ignoreExceptionsInstanceOf(NotAppliedException.class)
                .until(cluster.on(member)::readClock, Objects::nonNull);
    }

    private void assertWholeEverywhere(WrittenSample... samples) {
        for (WrittenSample sample : samples) {
            cluster.names().forEach(member -> sample.assertWholeOn(cluster.on(member)));
        }
    }

    /** Work on a stopped member. */
    private interface Maintenance {

        void perform(String member) throws IOException;
    }
}
