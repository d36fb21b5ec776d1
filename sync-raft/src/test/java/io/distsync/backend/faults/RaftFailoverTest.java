package io.distsync.backend.faults;

import io.distsync.testsupport.tier.ServerTest;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills the leader of three member processes under load. Unlike {@link RaftFaultsTest}, it does not need Linux. */
@ServerTest
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class RaftFailoverTest {

    @Test
    void killedLeaderLosesNoAcknowledgedWrite(@TempDir Path directory) {
        try (ProcessCluster cluster = new ProcessCluster(directory, MemberNetwork.direct("a", "b", "c"))) {
            cluster.startAll(Release.current());
            try (ClusterWorkload workload = new ClusterWorkload(cluster)) {
                workload.awaitWrites(cluster.names());

                String leader = cluster.awaitLeader();
                cluster.kill(List.of(leader));
                workload.awaitWrites(cluster.except(leader));
                cluster.start(leader);

                workload.verify();
            }
        }
    }
}
