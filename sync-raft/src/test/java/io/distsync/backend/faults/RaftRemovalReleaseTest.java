package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.LedgerChecker.LoggedChange;
import io.distsync.backend.faults.Release.Library;
import io.distsync.backend.raft.RaftStatus;
import io.distsync.error.SyncException;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that this build replays the removal of a topic, which release 0.3.0 added to the Raft log. */
@ServerTest
@FullBuildTest
class RaftRemovalReleaseTest {

    static List<Release> releases() {
        return Release.since("0.3.0", Library.RAFT);
    }

    @ParameterizedTest(name = "release {0}")
    @MethodSource("releases")
    void removedValuesStayOutOfTheLog(Release release, @TempDir Path directory) {
        try (ProcessCluster cluster = new ProcessCluster(directory, MemberNetwork.direct("a"))) {
            cluster.start("a", release, List.of());
            cluster.awaitStatus("a", "is ready", RaftStatus::ready);
            long beforeRemoval = cluster.on("a").status().appliedIndex();
            cluster.on("a").send("topic", "first");
            cluster.on("a").send("topic", "second");
            eventually("the topic is removed")
                    .ignoreExceptionsInstanceOf(SyncException.class)
                    .untilAsserted(() -> cluster.on("a").removeTopic("topic"));
            List<LoggedChange> remaining = cluster.on("a").log("topic");
            assertThat(remaining).as("only the deletion remains").hasSize(1);
            assertThat(cluster.on("a").status().snapshotIndex()).isLessThanOrEqualTo(beforeRemoval);
            cluster.kill(cluster.names());

            cluster.start("a", Release.current(), List.of());

            cluster.awaitStatus("a", "is ready", RaftStatus::ready);
            assertThat(cluster.on("a").log("topic")).isEqualTo(remaining);
        }
    }
}
