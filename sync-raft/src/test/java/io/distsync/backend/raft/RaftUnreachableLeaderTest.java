package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.put;
import static io.distsync.backend.raft.TestCluster.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.tier.FullBuildTest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The connections to the leader are blocked, while those that it opens still work. */
@FullBuildTest
class RaftUnreachableLeaderTest {

    @ParameterizedTest(name = "refused: {0}")
    @ValueSource(booleans = {true, false})
    void followersWorkDuringTheCut(boolean refused) {
        try (TestCluster cluster = new TestCluster("a", "b", "c")
                .proxied()
                .with(builder -> builder.requestTimeout(Duration.ofSeconds(3)))
                .startAll()) {
            String leader = cluster.leader();
            List<String> followers = cluster.others(leader);
            FaultProxy entrance = cluster.proxy(leader);
            if (refused) {
                entrance.refuse(true);
                entrance.cut();
            } else {
                entrance.hold();
            }

            put(cluster.member(followers.get(0)), "key", "during the cut");

            assertThat(value(cluster.member(followers.get(1)), "key")).isEqualTo("during the cut");
            entrance.refuse(false);
            entrance.release();
            assertThat(value(cluster.member(leader), "key")).isEqualTo("during the cut");
        }
    }
}
