package io.distsync.backend.raft;

import io.distsync.ServiceFixture;
import io.distsync.backend.BackendFixture;
import io.distsync.testkit.SyncTestKit;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.testsupport.tier.WithoutSuites;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the test kit on three members. {@link ThreeMembersBackendConformanceTest} runs the suite that needs a manual clock. */
@ServerTest
@WithoutSuites(SyncTestKit.Backend.class)
class ThreeMembersServiceConformanceTest extends SyncTestKit {

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(3, TestClock.running());

    @Override
    protected BackendFixture backendFixture() {
        return CLUSTER.fixture();
    }

    @Override
    protected ServiceFixture serviceFixture() {
        return CLUSTER.fixture();
    }
}
