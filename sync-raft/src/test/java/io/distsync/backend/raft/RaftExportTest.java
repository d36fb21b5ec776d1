package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.answer;
import static io.distsync.backend.raft.TestCluster.apply;
import static io.distsync.backend.raft.TestCluster.commit;
import static io.distsync.backend.raft.TestCluster.put;
import static io.distsync.backend.raft.TestCluster.retrying;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.raft.internal.disk.FormedCluster;
import io.distsync.backend.raft.internal.disk.LogFiles;
import io.distsync.backend.raft.internal.disk.MemberDirectory;
import io.distsync.backend.raft.internal.disk.SnapshotFiles;
import io.distsync.backend.raft.internal.state.Topics;
import io.distsync.backup.BackupSummary;
import io.distsync.backup.RestoreOptions;
import io.distsync.backup.SyncBackups;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.ratis.util.MD5FileUtil;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@FullBuildTest
class RaftExportTest {

    private static final RestoreOptions NO_WAIT = RestoreOptions.defaults().withLeaseWait(Duration.ZERO);

    @TempDir
    Path output;

    @Test
    @DisplayName("A19: one survivor of three recovers the data in a new cluster, and its directory stays unchanged")
    void survivorRecoversTheCluster() throws IOException {
        Page before;
        try (TestCluster old = new TestCluster("a", "b", "c").startAll()) {
            RaftSyncBackend survivor = old.member(old.others(old.leader()).get(0));
            String name = survivor.status().name();
            put(survivor, "in the snapshot", "1");
            answer(survivor.takeSnapshot(name, survivor.status().term()));
            put(survivor, "in the log", "2");
            before = retrying(() -> survivor.read(TestCluster.TOPIC, Selection.first("", 10)));
            List<String> lost = old.others(name);
            old.stopAll();
            lost.forEach(old::erase);
            Map<Path, String> files = contents(old.directory(name));

            assertThat(RaftSyncBackend.exportOffline(old.directory(name), file())
                            .entries())
                    .isEqualTo(2);

            assertThat(contents(old.directory(name))).isEqualTo(files);
        }
        try (TestCluster fresh = new TestCluster("x", "y", "z").startAll()) {
            SyncBackups.of(fresh.member("x")).restore(file(), RestoreOptions.defaults());

            RaftSyncBackend other = fresh.member("y");
            assertThat(retrying(() -> other.read(TestCluster.TOPIC, Selection.first("", 10))))
                    .isEqualTo(before);
            assertThat(put(other, "new", "3").epoch())
                    .isGreaterThan(before.head().epoch());
            fresh.awaitConvergence();
        }
    }

    @Test
    @DisplayName("A19: an export has the acknowledged entries whose commit the member has not recorded")
    void entriesBeyondTheKnownCommitIndexCount() throws IOException {
        try (TestCluster cluster = new TestCluster("a").startAll()) {
            put(cluster.member("a"), "key", "acknowledged");
            crashAfterLastProposal(cluster);
            assertThat(RaftSyncBackend.readOffline(cluster.directory("a"), TestCluster.TOPIC)
                            .entries())
                    .isEmpty();

            assertThat(RaftSyncBackend.exportOffline(cluster.directory("a"), file())
                            .entries())
                    .isEqualTo(1);
        }
    }

    @Test
    @DisplayName("A19: an export ignores the entries of a log that a snapshot of a later term has replaced")
    void replacedLogDoesNotCount() throws IOException {
        try (TestCluster cluster = new TestCluster("a").startAll()) {
            RaftSyncBackend member = cluster.member("a");
            put(member, "kept", "1");
            answer(member.takeSnapshot("a", member.status().term()));
            put(member, "replaced", "2");
            crashAfterLastProposal(cluster);
            File snapshot = cluster.files("a", TestCluster.SNAPSHOT).get(0);
            Path received = snapshot.toPath().resolveSibling("snapshot.99_" + SnapshotFiles.indexOf(snapshot.toPath()));
            Files.move(snapshot.toPath(), received);
            MD5FileUtil.computeAndSaveMd5ForFile(received.toFile());

            assertThat(RaftSyncBackend.exportOffline(cluster.directory("a"), file())
                            .entries())
                    .isEqualTo(1);
        }
    }

    @Test
    @DisplayName("A19: an export has the time of the member's last write, and never replaces a file")
    void exportHasTheTimeOfTheLastWrite() throws IOException {
        try (TestCluster cluster = new TestCluster("a").startAll()) {
            // The clock of the file system lags behind the system clock by up to one tick.
            Instant beforeTheWrite = Files.getLastModifiedTime(Files.createFile(file().resolveSibling("marker")))
                    .toInstant()
                    .truncatedTo(ChronoUnit.MILLIS);
            put(cluster.member("a"), "key", "1");
            crashAfterLastProposal(cluster);
            Instant stopped = TimeSource.system().instant();

            BackupSummary summary = RaftSyncBackend.exportOffline(cluster.directory("a"), file());

            assertThat(summary.started()).isBetween(beforeTheWrite, stopped).isEqualTo(summary.finished());
            assertThatThrownBy(() -> RaftSyncBackend.exportOffline(cluster.directory("a"), file()))
                    .isInstanceOf(FileAlreadyExistsException.class);
            assertThat(SyncBackups.verify(file())).isEqualTo(summary);
        }
    }

    /** Leaves the files of a member that has died before it could record a commit. */
    private static void crashAfterLastProposal(TestCluster cluster) throws IOException {
        long index = cluster.group("a").topics().index();
        cluster.stop("a");
        Path directory = cluster.directory("a");
        FormedCluster formed = requireNonNull(
                requireNonNull(MemberDirectory.readIdentity(directory)).cluster());
        new LogFiles(formed.storage(directory)).discardFrom(index + 1);
    }

    @Test
    @DisplayName("A19: an export refuses a directory that is in use, empty or damaged, and writes no file")
    void unusableDirectoriesAreRefused() throws IOException {
        try (TestCluster cluster = new TestCluster("a").startAll()) {
            Path directory = cluster.directory("a");
            put(cluster.member("a"), "key", "to be damaged");
            put(cluster.member("a"), "key", "later");
            assertRefused(directory, "a running member uses the directory");
            assertRefused(cluster.directory("b"), "it does not exist");
            assertRefused(Files.createDirectory(cluster.directory("b")), "it holds no data");
            cluster.stop("a");
            assertThatThrownBy(() -> RaftSyncBackend.exportOffline(directory, directory.resolve("backup")))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("outside of");

            String damaged = cluster.openSegment("a").replace("to be damaged", "is now broken");
            Files.writeString(cluster.openSegmentFile("a"), damaged, StandardCharsets.ISO_8859_1);
            assertRefused(directory, "sync.raft.discard-log-from=");
        }
    }

    @Test
    @DisplayName(
            "A20: tokens after a restore exceed those from a clock that was ahead, even if their topic was dropped")
    void restoreExceedsTheEpochsOfAClockThatWasAhead() throws IOException {
        TestClock clock = TestClock.running();
        try (TestCluster old =
                new TestCluster("a").with(builder -> builder.time(clock)).startAll()) {
            RaftSyncBackend member = old.member("a");
            clock.jumpWallClock(Duration.ofDays(3_650));
            TopicOptions idle = TopicOptions.defaults().withIdleMillis(1_000);
            Version token = apply(member, commit(member, idle, Mutation.add("lock", 1)));
            clock.jumpWallClock(Duration.ofDays(-3_650));
            eventually().until(() -> {
                old.advance(clock, Topics.IDLE_GRACE);
                return member.status().topics() == 0;
            });

            assertThat(SyncBackups.of(member).backUp(file()).highestEpoch()).isGreaterThanOrEqualTo(token.epoch());
            old.stop("a");
            Files.delete(file());
            RaftSyncBackend.exportOffline(old.directory("a"), file());
            old.start("a"); // opens a further epoch
            long afterTheBackup = old.group("a").topics().lineage().epoch();

            try (TestCluster fresh = new TestCluster("a").startAll()) {
                SyncBackups.of(fresh.member("a")).restore(file(), NO_WAIT);

                assertThat(put(fresh.member("a"), "key", "restored").epoch())
                        .isGreaterThan(afterTheBackup)
                        .isGreaterThan(token.epoch());
            }
        }
    }

    private void assertRefused(Path directory, String reason) {
        assertThatThrownBy(() -> RaftSyncBackend.exportOffline(directory, file()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(reason);
        assertThat(output).isEmptyDirectory();
    }

    private Path file() {
        return output.resolve("backup");
    }

    private static Map<Path, String> contents(Path directory) throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.toList()) {
                int hash = Files.isDirectory(path) ? 0 : Arrays.hashCode(Files.readAllBytes(path));
                contents.put(path, Files.getLastModifiedTime(path) + " " + hash);
            }
        }
        return contents;
    }
}
