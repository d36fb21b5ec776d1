package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.answer;
import static io.distsync.backend.raft.TestCluster.put;
import static io.distsync.backend.raft.TestCluster.value;
import static io.distsync.backend.raft.TestCluster.writeUntilSnapshot;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.error.BackendUnavailableException;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.version.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Disks that hang, tear a write or flip a bit. */
@FullBuildTest
class RaftDiskTest {

    private static final String LARGE = "x".repeat(20_000);
    private static final int PAGE = 4_096;

    @Test
    @DisplayName("A12: a leader whose disk hangs hands its role over and reports the disk")
    void leaderWithAHungDiskStepsDown() {
        try (TestCluster cluster = new TestCluster("a", "b", "c").startAll()) {
            String leader = cluster.leader();
            RaftSyncBackend other = cluster.member(cluster.others(leader).get(0));
            CompletableFuture<Void> repaired = new CompletableFuture<>();
            // Ratis logs this statement directly before it forces the log.
            try (LogHook hook = LogHook.on(": flush {}", () -> {
                if (LogHook.isThreadOf(leader)) {
                    repaired.join();
                }
            })) {
                put(other, "key", "during");
                assertThat(hook.calls()).isPositive();
                assertThat(other.status().leader()).isNotEqualTo(leader);
                cluster.awaitProblem(leader, "has not finished a write");
            } finally {
                repaired.complete(null);
            }
            cluster.awaitConvergence();
            eventually().until(() -> cluster.member(leader).status().problem() == null);
        }
    }

    @Test
    void memberWithoutAMajorityNamesThatAsItsProblem() {
        try (TestCluster cluster = new TestCluster("a", "b")) {
            cluster.with(builder -> builder.requestTimeout(Duration.ofSeconds(2)))
                    .startAll();
            cluster.stop("b");

            cluster.awaitProblem("a", "reaches no majority");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    @DisplayName("A12: a lone member discards a log with a missing page only on request, and keeps a copy")
    void loneMemberNeedsAnExplicitRepair(int missingPage) throws IOException {
        try (TestCluster cluster = new TestCluster()) {
            put(cluster.start("a"), "key", "kept");
            Version torn = put(cluster.member("a"), "key", LARGE);
            cluster.stop("a");
            losePage(cluster, "a", missingPage);

            Page offline = RaftSyncBackend.readOffline(cluster.directory("a"), TestCluster.TOPIC);
            assertThat(offline.more()).isTrue();
            assertThat(offline.entries())
                    .singleElement()
                    .satisfies(entry ->
                            assertThat(entry.payload().bytes()).asString().isEqualTo("kept"));
            long index = indexToDiscard(catchThrowableOfType(RaftStartupException.class, () -> cluster.start("a"))
                    .toString());
            assertThatThrownBy(() -> cluster.start(cluster.builder("a").discardLogFrom(index + 1)))
                    .isInstanceOf(RaftStartupException.class);

            RaftSyncBackend repaired = cluster.start(cluster.builder("a").discardLogFrom(index));
            assertThat(value(repaired, "key")).isEqualTo("kept");
            assertThat(put(repaired, "key", "next")).isGreaterThan(torn);
            assertThat(RaftSyncBackend.readOffline(copy(cluster, "a"), TestCluster.TOPIC))
                    .isEqualTo(offline);
            cluster.stop("a");
            assertThat(value(cluster.start(cluster.builder("a").discardLogFrom(index)), "key"))
                    .isEqualTo("next");
        }
    }

    @Test
    @DisplayName("A12: a member with a damaged log does not vote, and rejoins when the others have a majority")
    void damagedMemberRejoinsWithoutAVote() throws IOException {
        try (TestCluster cluster = new TestCluster("a", "b", "c").startAll()) {
            cluster.stop("c");
            put(cluster.member("a"), "key", LARGE);
            String id = cluster.member("b").node().router().id();
            cluster.stopAll();
            losePage(cluster, "b", 2);

            RaftSyncBackend b = cluster.start("b");
            RaftSyncBackend c = cluster.start(cluster.builder("c").requestTimeout(Duration.ofSeconds(3)));
            cluster.awaitProblem("b", "does not match its checksum");
            assertThatThrownBy(() -> answer(c.read(TestCluster.TOPIC, Selection.none())))
                    .isInstanceOf(BackendUnavailableException.class);
            assertThat(cluster.files("b", "damaged-.*")).isEmpty();

            cluster.start("a");
            cluster.awaitConvergence();
            assertThat(value(b, "key")).isEqualTo(LARGE);
            assertThat(b.node().router().id()).isNotEqualTo(id);
            assertThat(RaftSyncBackend.readOffline(copy(cluster, "b"), TestCluster.TOPIC)
                            .more())
                    .isTrue();
        }
    }

    @Test
    @DisplayName("A12: a log that ends before an applied entry is damaged")
    void logWithoutItsAppliedEndIsRefused() throws IOException {
        try (TestCluster cluster = new TestCluster()) {
            put(cluster.start("a"), "key", "kept");
            put(cluster.member("a"), "key", LARGE);
            cluster.stop("a");
            loseEnd(cluster, "a");

            assertThat(RaftSyncBackend.readOffline(cluster.directory("a"), TestCluster.TOPIC)
                            .more())
                    .isTrue();
            long index = indexToDiscard(catchThrowableOfType(RaftStartupException.class, () -> cluster.start("a"))
                    .toString());
            assertThat(value(cluster.start(cluster.builder("a").discardLogFrom(index)), "key"))
                    .isEqualTo("kept");
        }
    }

    @Test
    @DisplayName("A12: a member serves no read from entries that a repair has removed from the cluster")
    void memberWithALostHistoryServesNoRead() throws IOException {
        try (TestCluster cluster = new TestCluster("a", "b", "c").startAll()) {
            put(cluster.member("c"), "key", "kept");
            cluster.stop("c");
            put(cluster.member("a"), "key", LARGE);
            IntStream.range(0, 20).forEach(i -> put(cluster.member("a"), "other", "lost"));
            cluster.awaitConvergence();
            cluster.stopAll();
            loseEnd(cluster, "b");
            long index =
                    indexToDiscard(String.valueOf(cluster.start("b").status().problem()));
            cluster.stop("b");
            cluster.start(cluster.builder("b").discardLogFrom(index));
            put(cluster.start("c"), "key", "after the repair");

            RaftSyncBackend a = cluster.start(cluster.builder("a").requestTimeout(Duration.ofSeconds(3)));
            eventually().until(() -> a.status().leader() != null);

            assertThatThrownBy(() -> answer(a.read(TestCluster.TOPIC, Selection.none())))
                    .isInstanceOf(BackendUnavailableException.class);
            assertThat(a.status().ready()).isFalse();
            cluster.awaitProblem("a", "start it with an empty directory");
        }
    }

    @Test
    void memberWithADamagedSnapshotRejoins() throws IOException {
        try (TestCluster cluster = new TestCluster("a", "b", "c")) {
            cluster.with(builder -> builder.snapshotThresholdBytes(16 << 10)).startAll();
            put(cluster.member("c"), "key", "1");
            writeUntilSnapshot(cluster.member("c"));
            cluster.stop("c");
            cluster.damage("c", TestCluster.SNAPSHOT);

            assertThat(value(cluster.start("c"), "key")).isEqualTo("1");
        }
    }

    @Test
    void memberRecoversFromACrashBetweenTheRenamesOfAnInstallation() throws IOException {
        try (TestCluster cluster = new TestCluster().with(builder -> builder.snapshotThresholdBytes(16 << 10))) {
            put(cluster.start("a"), "key", "1");
            writeUntilSnapshot(cluster.member("a"));
            cluster.stop("a");
            Path snapshots = cluster.files("a", "sm").get(0).toPath();
            Files.move(snapshots, snapshots.resolveSibling("sm.tmp20260101-000000_000"));

            assertThat(RaftSyncBackend.readOffline(cluster.directory("a"), TestCluster.TOPIC)
                            .entries())
                    .hasSize(2);
            assertThat(value(cluster.start("a"), "key")).isEqualTo("1");
            assertThat(cluster.files("a", "sm\\.tmp.*")).isEmpty();
        }
    }

    private static long indexToDiscard(String report) {
        Matcher remedy = Pattern.compile("sync.raft.discard-log-from=(\\d+)").matcher(report);
        assertThat(remedy.find()).as("the remedy in %s", report).isTrue();
        return Long.parseLong(remedy.group(1));
    }

    /** Cuts the log off inside the large entry. */
    private static void loseEnd(TestCluster cluster, String name) throws IOException {
        Path file = cluster.openSegmentFile(name);
        Files.write(
                file,
                Arrays.copyOf(
                        Files.readAllBytes(file), cluster.openSegment(name).indexOf(LARGE)));
    }

    private static Path copy(TestCluster cluster, String name) {
        assertThat(cluster.files(name, "damaged-.*")).hasSize(1);
        return cluster.files(name, "damaged-.*").get(0).toPath();
    }

    /** Zeroes one page of the large entry. The first page starts with the entry's length. */
    private static void losePage(TestCluster cluster, String name, int page) throws IOException {
        Path file = cluster.openSegmentFile(name);
        byte[] bytes = Files.readAllBytes(file);
        int payload = cluster.openSegment(name).indexOf(LARGE);
        int start = 8;
        for (int next = start; next < payload; ) {
            start = next;
            CodedInputStream in = CodedInputStream.newInstance(bytes, start, 5);
            next += in.readRawVarint32() + in.getTotalBytesRead() + Integer.BYTES;
        }
        Arrays.fill(bytes, start + page * PAGE, start + (page + 1) * PAGE, (byte) 0);
        Files.write(file, bytes);
    }
}
