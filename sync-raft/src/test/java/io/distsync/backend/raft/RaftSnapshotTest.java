package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.answer;
import static io.distsync.backend.raft.TestCluster.apply;
import static io.distsync.backend.raft.TestCluster.commit;
import static io.distsync.backend.raft.TestCluster.put;
import static io.distsync.backend.raft.TestCluster.value;
import static io.distsync.backend.raft.TestCluster.writeUntilSnapshot;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.support.TopicImage;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.version.Version;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@FullBuildTest
class RaftSnapshotTest {

    private static final TopicOptions SHORT_LOG =
            TopicOptions.defaults().withRetention(TopicOptions.Retention.changes(256));

    @Test
    @DisplayName("A4: a retry after a snapshot and a restart returns the original outcome")
    void requestMemorySurvivesSnapshotAndRestart() {
        try (TestCluster cluster = cluster()) {
            RaftSyncBackend before = cluster.start("a");
            Commit commit = commit(before, Mutation.add("counter", 1));
            Version original = apply(before, commit);
            writeUntilSnapshot(before);
            Version head = put(before, "tail", "only in the log");
            List<TopicImage> topics = topics(before);
            cluster.stop("a");

            RaftSyncBackend after = cluster.start("a");

            assertThat(topics(after)).isEqualTo(topics);
            assertThat(apply(after, commit)).isEqualTo(original);
            Page page = answer(after.read(TestCluster.TOPIC, Selection.first("", 10)));
            assertThat(page.head()).isEqualTo(head);
            cluster.stop("a");
            assertThat(RaftSyncBackend.readOffline(cluster.directory("a"), TestCluster.TOPIC))
                    .isEqualTo(page);
        }
    }

    @Test
    @DisplayName("A4: the log stays bounded while a member is away, and its listeners are reset when it returns")
    void absentMemberCatchesUpFromASnapshot() {
        try (TestCluster cluster = cluster("a", "b", "c").proxied().startAll()) {
            String name = cluster.leader();
            RaftSyncBackend leader = cluster.member(name);
            String away = cluster.others(name).get(0);
            FeedRecorder feed = FeedRecorder.following(cluster.member(away));
            feed.awaitAt(put(leader, "key", "seen"));
            cluster.proxy(away).refuse(true);
            cluster.proxy(away).cut();
            answer(cluster.member(away).node().router().handOver()); // in case it has become the leader

            Mutation[] tenKilobytes = Collections.nCopies(100, Mutation.put("key", Payload.ofBytes(new byte[100])))
                    .toArray(Mutation[]::new);
            Runnable write = () -> apply(leader, commit(leader, SHORT_LOG, tenKilobytes));
            IntStream.range(0, 150).forEach(i -> write.run());

            eventually().ignoreException(UncheckedIOException.class).untilAsserted(() -> {
                write.run();
                assertThat(cluster.files(name, "log_.*").stream()
                                .mapToLong(File::length)
                                .sum())
                        .isLessThan(600_000);
                assertThat(cluster.files(name, "snapshot\\.\\d+_\\d+")).hasSize(1);
            });
            assertThat(leader.status().members())
                    .anyMatch(member -> member.name().equals(away) && member.lag() >= 150);
            cluster.proxy(away).refuse(false);

            feed.awaitAt(put(leader, "key", "last"));
            assertThat(feed.resets).hasValue(1);
            cluster.awaitConvergence();
            cluster.stop(away);
            cluster.start(away);
            cluster.awaitConvergence();
        }
    }

    @Test
    @DisplayName("A7: a member refuses to start from a damaged or missing snapshot")
    void damagedSnapshotIsRefused() throws IOException {
        try (TestCluster cluster = cluster()) {
            writeUntilSnapshot(cluster.start("a"));
            cluster.stop("a");
            List<File> snapshots = cluster.files("a", "snapshot\\.\\d+_\\d+");
            cluster.damage("a", TestCluster.SNAPSHOT);

            assertThatThrownBy(() -> cluster.start("a"))
                    .isInstanceOf(RaftStartupException.class)
                    .hasMessageContaining("checksum");
            assertThatThrownBy(() -> RaftSyncBackend.readOffline(cluster.directory("a"), "topic"))
                    .isInstanceOf(UncheckedIOException.class);

            snapshots.forEach(snapshot -> TestCluster.delete(snapshot.toPath()));
            assertThatThrownBy(() -> cluster.start("a"))
                    .isInstanceOf(RaftStartupException.class)
                    .hasMessageContaining("is missing");
            assertThatThrownBy(() -> RaftSyncBackend.readOffline(cluster.directory("a"), "topic"))
                    .hasMessageContaining("is missing");
        }
    }

    @Test
    @DisplayName("A4: a member whose log fails is down until its disk works again, and loses nothing")
    void supervisorRestartsAFailedServer() throws IOException {
        try (TestCluster cluster = cluster()) {
            RaftSyncBackend a = cluster.start("a");
            FeedRecorder feed = FeedRecorder.following(a);
            put(a, "key", "before");
            Commit needsNewSegment = commit(a, Mutation.put("large", Payload.ofBytes(new byte[3_900])));
            Path unmounted = Files.move(cluster.directory("a"), cluster.directory("unmounted"));

            CompletionStage<CommitResult> interrupted = a.commit(needsNewSegment);
            eventually().until(() -> a.status().role() == RaftStatus.Role.DOWN);
            cluster.awaitProblem("a", "the Raft log is missing");
            Files.move(unmounted, cluster.directory("a"));

            assertThatThrownBy(() -> answer(interrupted)).isInstanceOf(OutcomeUnknownException.class);
            assertThat(value(a, "key")).isEqualTo("before");
            feed.awaitAt(put(a, "key", "after"));
            assertThat(feed.resets).hasValue(0);
            assertThat(a.status().problem()).isNull();
        }
    }

    @Test
    @DisplayName("A4: a member discards a half-written last entry, but refuses a log with other damage")
    void tornEntryIsDiscarded() throws IOException {
        try (TestCluster cluster = new TestCluster()) {
            RaftSyncBackend a = cluster.start("a");
            put(a, "key", "complete");
            put(a, "key", "torn in the middle");
            cluster.stop("a");
            Path file = cluster.openSegmentFile("a");
            String content = cluster.openSegment("a");
            byte[] torn = Arrays.copyOf(Arrays.copyOf(Files.readAllBytes(file), content.indexOf("middle")), 1 << 20);
            byte[] damaged = Files.readAllBytes(file);
            damaged[content.indexOf("complete")] = 0;

            Files.write(file, damaged);
            assertThatThrownBy(() -> cluster.start("a"))
                    .isInstanceOf(RaftStartupException.class)
                    .hasMessageContaining("checksum");

            byte[] overlong = content.getBytes(StandardCharsets.ISO_8859_1);
            overlong[8] |= (byte) 0x80; // the length of the first entry now exceeds the file
            overlong[9] = 0x7F;
            Files.write(file, overlong);
            assertThatThrownBy(() -> cluster.start("a")).hasMessageContaining("checksum");

            Files.write(file, torn);
            cluster.files("a", "log-applied").forEach(mark -> TestCluster.delete(mark.toPath())); // as if never applied
            assertThat(value(cluster.start("a"), "key")).isEqualTo("complete");
        }
    }

    @Test
    void memberRecoversFromACrashDuringTheInstallationOfASnapshot() throws IOException {
        try (TestCluster cluster = cluster()) {
            put(cluster.start("a"), "key", "1");
            cluster.stop("a");
            Path segment = cluster.openSegmentFile("a");
            byte[] outdated = Files.readAllBytes(segment);
            writeUntilSnapshot(cluster.start("a"));
            cluster.stop("a");
            cluster.files("a", "log[-_].*").forEach(file -> TestCluster.delete(file.toPath()));
            Files.write(segment, outdated);
            Path transfer = Files.createDirectories(
                    segment.resolveSibling("../tmp/snapshot-1").normalize());

            put(cluster.start("a"), "other", "2");
            cluster.stop("a");

            assertThat(value(cluster.start("a"), "other")).isEqualTo("2");
            assertThat(value(cluster.member("a"), "key")).isEqualTo("1");
            assertThat(transfer).doesNotExist();
        }
    }

    private static List<TopicImage> topics(RaftSyncBackend member) {
        return member.node().router().group().orElseThrow().topics().snapshot().topics();
    }

    private static TestCluster cluster(String... names) {
        return new TestCluster(names).with(builder -> builder.snapshotThresholdBytes(16 << 10));
    }
}
