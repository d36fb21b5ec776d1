package io.distsync.backend.raft;

import io.distsync.backend.BackendFixture;
import io.distsync.backend.SyncBackendConformance;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.extension.RegisterExtension;

@ServerTest
class OneMemberBackendConformanceTest extends SyncBackendConformance {

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(1, TestClock.manual());

    @Override
    protected BackendFixture fixture() {
        return new RaftFixture(CLUSTER);
    }
}
