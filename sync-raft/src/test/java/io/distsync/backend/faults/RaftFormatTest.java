package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Entry;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backend.raft.RaftStatus;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.backup.RestoreOptions;
import io.distsync.backup.SyncBackups;
import io.distsync.error.NotAppliedException;
import io.distsync.error.SyncException;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.version.Version;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The changes of the log's format, with members of the releases that know only an earlier one. */
@FullBuildTest
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class RaftFormatTest {

    private static final Release OLD = Release.published(Release.Library.RAFT).get(0);
    private static final Release NEW = Release.current();

    @TempDir
    Path directory;

    @Test
    @DisplayName(
            "A11: the log keeps its format until all members support the new one, and then admits no earlier release")
    void formatChangesWithTheLastMember() throws IOException {
        try (ProcessCluster cluster = new ProcessCluster(directory, MemberNetwork.direct("a", "b", "c"))) {
            cluster.startAll(OLD);
            long epoch = write(cluster, "a").epoch();

            cluster.stop(cluster.names());
            cluster.start("a", NEW);
            cluster.start("b", NEW);
            assertThat(write(cluster, "a").epoch())
                    .as("while a member is silent")
                    .isEqualTo(epoch);
            cluster.start("c", OLD);
            assertThat(write(cluster, "c").epoch()).as("beside an old member").isEqualTo(epoch);

            cluster.restart("c", NEW);
            eventually("a new epoch opens")
                    .pollInterval(Duration.ofMillis(50))
                    .ignoreExceptionsInstanceOf(SyncException.class)
                    .until(() -> write(cluster, "c").epoch() > epoch);

            cluster.stop(List.of("c"));
            cluster.replaceDisk("c");
            cluster.start("c", OLD);
            cluster.awaitStatus(
                    "c",
                    "is refused",
                    status -> String.valueOf(status.problem()).contains("runs an earlier release"));
        }
    }

    @Test
    void directoryOfTheEarlierReleaseGetsANewEpochBeforeItsFirstWrite() {
        try (ProcessCluster cluster = new ProcessCluster(directory, MemberNetwork.direct("a"))) {
            cluster.startAll(OLD);
            long epoch = write(cluster, "a").epoch();
            cluster.restart("a", NEW);

            assertThat(write(cluster, "a").epoch()).isGreaterThan(epoch);
        }
    }

    @Test
    @DisplayName(
            "A15: beside an earlier release, a member lists and backs up but does not restore, and can be rolled back")
    void mixedClusterIsBackedUpButNotRestored() {
        try (ProcessCluster cluster = new ProcessCluster(directory, MemberNetwork.direct("a", "b"))) {
            cluster.startAll(OLD);
            write(cluster, "a");
            cluster.restart("a", NEW);
            MemberOperations upgraded = cluster.on("a");
            eventually("a leads")
                    .pollInterval(Duration.ofMillis(50))
                    .ignoreExceptionsInstanceOf(SyncException.class)
                    .until(() -> {
                        if (cluster.awaitLeader().equals("b")) {
                            cluster.restart("b", OLD);
                        }
                        return cluster.awaitLeader().equals("a");
                    });
            assertBacksUpButDoesNotRestore(upgraded, "new-leader.backup");

            eventually("b leads")
                    .pollInterval(Duration.ofMillis(50))
                    .ignoreExceptionsInstanceOf(SyncException.class)
                    .until(() -> {
                        if (cluster.awaitLeader().equals("a")) {
                            upgraded.transferLeadership("b");
                        }
                        return "b".equals(upgraded.status().leader());
                    });
            assertBacksUpButDoesNotRestore(upgraded, "old-leader.backup");
            eventually("the earlier release keeps its role")
                    .pollInterval(Duration.ofMillis(50))
                    .ignoreExceptionsInstanceOf(SyncException.class)
                    .untilAsserted(() -> assertThatThrownBy(() -> upgraded.transferLeadership("a"))
                            .isInstanceOf(NotAppliedException.class)
                            .hasMessageContaining("member 'b' runs an earlier release"));

            cluster.restart("a", OLD);
            write(cluster, "a");
        }
    }

    @Test
    @DisplayName("K12: beside a member of 0.2.0, a backup is one moment")
    void backupBesideAnEarlierReleaseIsOneMoment() throws IOException {
        try (ProcessCluster cluster = new ProcessCluster(directory, MemberNetwork.direct("a", "b"))) {
            cluster.start("a", NEW);
            cluster.start("b", new Release("0.2.0"));
            cluster.names().forEach(member -> write(cluster, member));
            List<String> topics = List.of("t1", "t2", "t3");
            Runnable round = () -> topics.forEach(
                    topic -> cluster.on("b").send(topic, UUID.randomUUID().toString()));
            round.run();
            AtomicBoolean stopped = new AtomicBoolean();
            CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
                while (!stopped.get()) {
                    round.run();
                }
            });

            for (int i = 0; i < 10; i++) {
                Path file = directory.resolve(i + ".backup");
                cluster.on("a").backUp(file.toString());
                try (SyncBackend copy = LocalSyncBackend.create()) {
                    SyncBackups.of(copy).load(file, topics::contains);
                    List<Long> rounds = topics.stream()
                            .map(topic -> copy.read(topic, Selection.none())
                                    .toCompletableFuture()
                                    .join()
                                    .head()
                                    .revision())
                            .toList();
                    assertThat(rounds).isSortedAccordingTo(Comparator.reverseOrder());
                    assertThat(rounds.get(2)).isPositive().isGreaterThanOrEqualTo(rounds.get(0) - 1);
                }
            }
            stopped.set(true);
            writer.exceptionally(timeout -> null).join(); // A failed call ends the rounds, so their order still holds.
        }
    }

    private void assertBacksUpButDoesNotRestore(MemberOperations member, String file) {
        eventually("both members are listed")
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(SyncException.class)
                .until(member::memberStates, List.of("up", "outdated")::equals);
        assertThat(member.backUp(directory.resolve(file).toString())).isEqualTo(1);
        eventually("the restore is refused")
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(SyncException.class)
                .untilAsserted(() -> assertThatThrownBy(() -> member.raiseEpoch(1))
                        .isInstanceOf(NotAppliedException.class)
                        .hasMessageContaining("until all its members are upgraded"));
    }

    @Test
    @DisplayName("A19: the directory of a killed member of the earlier release is exported with its last commit")
    void directoryOfTheEarlierReleaseIsExported() throws IOException {
        Path file = directory.resolve("backup");
        try (ProcessCluster cluster = new ProcessCluster(directory, MemberNetwork.direct("a"));
                SyncBackend target = LocalSyncBackend.create()) {
            cluster.startAll(OLD);
            write(cluster, "a");
            cluster.purgeLogs(cluster.names());
            Version last = write(cluster, "a");
            assertThatThrownBy(() -> RaftSyncBackend.exportOffline(cluster.directory("a"), file))
                    .hasMessageContaining("a running member");
            cluster.kill(cluster.names());

            RaftSyncBackend.exportOffline(cluster.directory("a"), file);

            SyncBackups.of(target).restore(file, RestoreOptions.defaults());
            assertThat(target.read("topic", Selection.first("", 10))
                            .toCompletableFuture()
                            .join()
                            .entries())
                    .extracting(Entry::version)
                    .containsExactly(last);
        }
    }

    @Test
    @DisplayName("A21: a removal is refused beside a member of 0.2.0, and prevents a rollback until the next snapshot")
    void removalNeedsUpgradedMembers() {
        Release previous = new Release("0.2.0");
        try (ProcessCluster cluster = new ProcessCluster(directory, MemberNetwork.direct("a", "b", "c"))) {
            cluster.start("a", NEW);
            cluster.start("b", NEW);
            cluster.start("c", previous);
            Version old = write(cluster, "c");
            assertRemovalIsRefused(cluster, "'c' runs a release before 0.3.0");
            cluster.stop(List.of("c"));
            assertRemovalIsRefused(cluster, "'c' has reported its release");
            assertThat(cluster.on("a").read("topic").state().version()).isEqualTo(old);

            cluster.start("c", NEW);
            eventually("the topic is removed")
                    .pollInterval(Duration.ofMillis(50))
                    .ignoreExceptionsInstanceOf(SyncException.class)
                    .untilAsserted(() -> cluster.on("a").removeTopic("topic"));
            cluster.stop(List.of("c"));
            write(cluster, "b");
            eventually("a majority suffices")
                    .pollInterval(Duration.ofMillis(50))
                    .ignoreExceptionsInstanceOf(SyncException.class)
                    .untilAsserted(() -> cluster.on("b").removeTopic("topic"));

            cluster.start("c", NEW);
            cluster.awaitStatus("c", "is ready", RaftStatus::ready);
            cluster.purgeLogs(cluster.names());
            cluster.restart("c", previous);
            assertThat(write(cluster, "c")).isGreaterThan(old);
            assertRemovalIsRefused(cluster, "'c' runs a release before 0.3.0");
        }
    }

    private static void assertRemovalIsRefused(ProcessCluster cluster, String reason) {
        eventually("the removal is refused")
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(SyncException.class)
                .untilAsserted(() -> assertThatThrownBy(() -> cluster.on("a").removeTopic("topic"))
                        .isInstanceOf(NotAppliedException.class)
                        .hasMessageContaining(reason));
    }

    private static Version write(ProcessCluster cluster, String member) {
        return eventually(member + " writes")
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(SyncException.class)
                .until(() -> cluster.on(member).send("topic", UUID.randomUUID().toString()), result -> true)
                .state()
                .version();
    }
}
