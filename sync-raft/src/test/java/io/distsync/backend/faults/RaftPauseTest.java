package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.raft.RaftStatus;
import io.distsync.error.SyncException;
import io.distsync.testsupport.tier.FullBuildTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@FullBuildTest
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs SIGSTOP")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class RaftPauseTest {

    private static final Duration PAUSE = Duration.ofSeconds(4);

    @Test
    void loneLeaderKeepsItsTermAcrossAPauseOfItsProcess(@TempDir Path directory) {
        try (ProcessCluster cluster = new ProcessCluster(directory, MemberNetwork.direct("a"))) {
            cluster.startAll(Release.current());
            cluster.awaitLeader();
            long term = cluster.on("a").status().term();

            cluster.pause("a");
            long end = System.nanoTime() + PAUSE.toNanos();
            eventually("the pause is over")
                    .pollInterval(Duration.ofMillis(50))
                    .ignoreExceptionsInstanceOf(SyncException.class)
                    .until(() -> System.nanoTime() - end >= 0);
            cluster.resume("a");

            eventually("the member still leads")
                    .pollInterval(Duration.ofMillis(50))
                    .ignoreExceptionsInstanceOf(SyncException.class)
                    .during(Duration.ofSeconds(2))
                    .until(() -> cluster.on("a").status().role() == RaftStatus.Role.LEADER);
            assertThat(cluster.on("a").status().term()).isEqualTo(term);
        }
    }
}
