package io.distsync.backend.raft;

import io.distsync.backend.BackendFixture;
import io.distsync.backend.SyncBackendConformance;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.RegisterExtension;

@ServerTest
class ThreeMembersBackendConformanceTest extends SyncBackendConformance {

    @Order(0) // a replaced cluster must start before the suite records the running threads
    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(3, TestClock.manual());

    @Override
    protected BackendFixture fixture() {
        return CLUSTER.fixture();
    }
}
