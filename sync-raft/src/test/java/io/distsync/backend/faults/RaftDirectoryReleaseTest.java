package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Release.Library;
import io.distsync.backend.raft.RaftStatus;
import io.distsync.error.SyncException;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that this build opens the directories that killed members of a published release have left. One sample is only
 * in the snapshot, and another is only in the log after it.
 */
@ServerTest
@ParameterizedClass(name = "release {0}")
@MethodSource("releases")
@TestInstance(Lifecycle.PER_CLASS)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class RaftDirectoryReleaseTest {

    @Parameter
    Release release;

    @TempDir
    Path directory;

    List<Release> releases() {
        return Release.published(Library.RAFT).subList(0, 2);
    }

    @Test
    void directoryOfALoneNodeOpens() {
        try (ProcessCluster cluster = new ProcessCluster(directory, MemberNetwork.direct("a"))) {
            cluster.start("a", release, List.of());
            assertDirectoriesOpen(cluster, List.of());
        }
    }

    @Test
    @FullBuildTest
    void directoriesOfThreeFoundersOpen() {
        try (ProcessCluster cluster = new ProcessCluster(directory, MemberNetwork.direct("a", "b", "c"))) {
            cluster.startAll(release);
            assertDirectoriesOpen(cluster, cluster.names());
        }
    }

    @Test
    @FullBuildTest
    void directoriesOfAGrownClusterOpen() {
        try (ProcessCluster cluster = new ProcessCluster(directory, MemberNetwork.direct("a", "b", "c"))) {
            cluster.growFromOneNode(release);
            assertDirectoriesOpen(cluster, cluster.names());
        }
    }

    private void assertDirectoriesOpen(ProcessCluster cluster, List<String> voters) {
        assertMembersRun(cluster, release);
        List<WrittenSample> samples = writeSnapshotAndLog(cluster);

        killAndOpen(cluster, voters, samples);
        assertMembersRun(cluster, Release.current());

        cluster.purgeLogs(cluster.names()); // The samples now exist only in snapshots of this build.
        killAndOpen(cluster, voters, samples);

        MemberOperations member = cluster.on("a");
        samples.forEach(sample -> sample.assertContinuesOn(member));
        eventually("the leases expire")
                .ignoreExceptionsInstanceOf(SyncException.class)
                .until(() -> {
                    cluster.on(cluster.awaitLeader()).advanceClock(StoredSample.LEASE);
                    return samples.stream().allMatch(sample -> sample.hasExpiredOn(member));
                });
    }

    /** Writes samples until one has not triggered a snapshot on any member. */
    private static List<WrittenSample> writeSnapshotAndLog(ProcessCluster cluster) {
        MemberOperations writer = cluster.on("a");
        List<WrittenSample> samples = new ArrayList<>(List.of(WrittenSample.write(writer, "snapshot")));
        cluster.purgeLogs(cluster.names());
        eventually("a sample is only in the log")
                .ignoreExceptionsInstanceOf(SyncException.class)
                .until(() -> {
                    long before = writer.status().appliedIndex();
                    samples.add(WrittenSample.write(writer, "log-" + samples.size()));
                    recordCommits(cluster);
                    return cluster.names().stream()
                            .allMatch(member -> cluster.on(member).status().snapshotIndex() <= before);
                });
        return samples;
    }

    /** Appends further entries, because an offline reader applies an entry only if a later one records its commit. */
    private static void recordCommits(ProcessCluster cluster) {
        MemberOperations writer = cluster.on("a");
        for (int i = 0; i < 3; i++) {
            eventually("a write succeeds")
                    .ignoreExceptionsInstanceOf(SyncException.class)
                    .untilAsserted(() -> writer.pad(0));
        }
        long last = writer.status().appliedIndex();
        for (String member : cluster.names()) {
            cluster.awaitStatus(member, "has applied the entries", status -> status.appliedIndex() >= last);
        }
    }

    private static void killAndOpen(ProcessCluster cluster, List<String> voters, List<WrittenSample> samples) {
        cluster.kill(cluster.names());
        for (String member : cluster.names()) {
            samples.forEach(sample -> sample.assertEntriesIn(cluster.directory(member)));
            cluster.start(member, Release.current(), voters);
        }
        for (String member : cluster.names()) {
            cluster.awaitStatus(member, "is ready", RaftStatus::ready);
            samples.forEach(sample -> sample.assertWholeOn(cluster.on(member)));
            assertThat(cluster.on(member).status().members())
                    .filteredOn(RaftStatus.Member::voter)
                    .extracting(RaftStatus.Member::name)
                    .isEqualTo(cluster.names());
        }
    }

    private static void assertMembersRun(ProcessCluster cluster, Release expected) {
        for (String member : cluster.names()) {
            for (Library library : List.of(Library.CORE, Library.RAFT)) {
                assertThat(cluster.on(member).location(library))
                        .isEqualTo(expected.location(library).toString());
            }
        }
    }
}
