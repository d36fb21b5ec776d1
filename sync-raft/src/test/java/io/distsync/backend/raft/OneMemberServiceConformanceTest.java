package io.distsync.backend.raft;

import static io.distsync.testsupport.prerequisite.Prerequisite.LOSE_TOPIC;
import static io.distsync.testsupport.prerequisite.Prerequisite.SHARED_CACHE_LEVEL;

import io.distsync.ServiceFixture;
import io.distsync.backend.BackendFixture;
import io.distsync.testkit.CoreTestKit;
import io.distsync.testkit.SyncTestKit;
import io.distsync.testsupport.prerequisite.Lacks;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.testsupport.tier.WithoutSuites;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the test kit on one member. {@link OneMemberBackendConformanceTest} runs the suite that needs a manual clock. */
@ServerTest
@FullBuildTest
@WithoutSuites(CoreTestKit.Backend.class)
@Lacks({LOSE_TOPIC, SHARED_CACHE_LEVEL})
class OneMemberServiceConformanceTest extends SyncTestKit {

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(1, TestClock.running());

    @Override
    protected BackendFixture backendFixture() {
        return CLUSTER.fixture();
    }

    @Override
    protected ServiceFixture serviceFixture() {
        return CLUSTER.fixture();
    }
}
