package io.distsync.backend.raft;

import io.distsync.testsupport.tier.FullBuildTest;
import org.junit.jupiter.api.extension.RegisterExtension;

@FullBuildTest
class OneMemberServiceConformanceTest extends RaftServiceSuites {

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(1, TestClock.running());

    @Override
    SharedCluster cluster() {
        return CLUSTER;
    }
}
