package io.distsync.backend.raft;

import io.distsync.backend.BackendFixture;
import io.distsync.backend.SyncBackendConformance;
import io.distsync.testsupport.tier.FullBuildTest;
import org.junit.jupiter.api.extension.RegisterExtension;

@FullBuildTest
class ThreeMembersBackendConformanceTest extends SyncBackendConformance {

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(3, TestClock.manual());

    @Override
    protected BackendFixture fixture() {
        return new RaftFixture(CLUSTER);
    }
}
