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
import io.distsync.error.SyncException;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.version.Version;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The directories of releases that know only an earlier format of the log, and their forgotten members. */
@FullBuildTest
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class RaftFormatTest {

    private static final Release OLD = Release.published(Release.Library.RAFT).get(0);
    private static final Release NEW = Release.current();

    @TempDir
    Path directory;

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

    @ParameterizedTest(name = "release {0}")
    @ValueSource(strings = {"7b9415ca", "0.2.0"})
    @DisplayName("A21: a member that cannot read the log is reported, and loses nothing before its upgrade")
    void forgottenMemberIsReportedAndContinuesAfterItsUpgrade(String release) {
        try (ProcessCluster cluster = new ProcessCluster(directory, MemberNetwork.direct("a", "b", "c"))) {
            cluster.startAll(new Release(release));
            write(cluster, "c");
            WrittenSample before = WrittenSample.write(cluster.on("c"), "before");
            cluster.restart("a", NEW);
            cluster.restart("b", NEW);
            cluster.kill(List.of("c"));
            cluster.start("c", new Release(release)); // It no longer leads, and may never be ready.

            write(cluster, "a");
            eventually("the topic is removed")
                    .ignoreExceptionsInstanceOf(SyncException.class)
                    .untilAsserted(() -> cluster.on("a").removeTopic("topic"));
            WrittenSample beside = WrittenSample.write(cluster.on("b"), "beside");
            eventually().until(cluster.on("a")::memberStates, List.of("up", "up", "unreachable")::equals);

            cluster.kill(List.of("c"));
            cluster.start("c", NEW);
            cluster.awaitStatus("c", "is ready", RaftStatus::ready);
            for (String member : cluster.names()) {
                before.assertWholeOn(cluster.on(member));
                beside.assertWholeOn(cluster.on(member));
            }
        }
    }

    @Test
    @DisplayName("A11: a cluster opens its first epoch without waiting for a silent member")
    void stateOfFormatOneGetsAnEpochWhileAMemberIsSilent() {
        try (ProcessCluster cluster = new ProcessCluster(directory, MemberNetwork.direct("a", "b", "c"))) {
            cluster.startAll(OLD);
            long epoch = write(cluster, "a").epoch();
            cluster.stop(cluster.names());

            cluster.start("a", NEW);
            cluster.start("b", NEW);

            assertThat(write(cluster, "a").epoch()).isGreaterThan(epoch);
        }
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
