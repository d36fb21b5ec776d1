package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.answer;
import static io.distsync.backend.raft.TestCluster.put;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.tier.FullBuildTest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A former leader keeps its connections, but a member never keeps more than three to each peer. */
@FullBuildTest
class RaftConnectionsTest {

    private static final List<String> VOTERS = List.of("a", "b", "c");

    /** The {@link Transport} has one connection. Ratis has one for votes and the log, and one for heartbeats. */
    private static final int CONNECTIONS_PER_PEER = 3;

    @Test
    void leaderChangesAndRestartsLeaveNoFurtherConnections() {
        try (TestCluster cluster =
                new TestCluster(VOTERS.toArray(String[]::new)).proxied().startAll()) {
            for (String restarted : VOTERS) {
                cluster.stop(restarted);
                cluster.start(restarted);
                cluster.awaitCurrent();

                VOTERS.forEach(name -> lead(cluster, name));

                eventually()
                        .untilAsserted(() -> assertThat(VOTERS)
                                .extracting(name -> cluster.proxy(name).connections())
                                .allMatch(open -> open <= CONNECTIONS_PER_PEER * (VOTERS.size() - 1)));
            }
        }
    }

    private static void lead(TestCluster cluster, String name) {
        RaftSyncBackend member = cluster.member(name);
        eventually()
                .ignoreExceptions()
                .untilAsserted(() ->
                        answer(member.transferLeadership(name, member.status().term())));
        put(member, "leader", name);
        cluster.awaitConvergence();
    }
}
