package io.distsync.backend.faults;

import static io.distsync.backend.faults.ProcessCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.version.Version;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The change from the first format of the log to the second, with members of the release that knows only the first. */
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
            eventually("a new epoch opens").until(() -> write(cluster, "c").epoch() > epoch);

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

    private static Version write(ProcessCluster cluster, String member) {
        return eventually(member + " writes")
                .until(() -> cluster.on(member).send("topic", UUID.randomUUID().toString()), result -> true)
                .state()
                .version();
    }
}
