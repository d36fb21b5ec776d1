package io.distsync.backend.raft;

import io.distsync.testsupport.tier.FullBuildTest;
import org.junit.jupiter.api.extension.RegisterExtension;

@FullBuildTest
class ThreeMembersServiceConformanceTest extends RaftServiceSuites {

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(3, TestClock.running());

    @Override
    SharedCluster cluster() {
        return CLUSTER;
    }
}
