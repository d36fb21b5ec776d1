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
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the test kit on three members. {@link ThreeMembersBackendConformanceTest} runs the suite that needs a manual clock. */
@ServerTest
@WithoutSuites(CoreTestKit.Backend.class)
@Lacks({LOSE_TOPIC, SHARED_CACHE_LEVEL})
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

    @Nested
    @FullBuildTest
    class Semaphores extends SyncTestKit.Semaphores {}

    @Nested
    @FullBuildTest
    class Counters extends SyncTestKit.Counters {}

    @Nested
    @FullBuildTest
    class Elections extends SyncTestKit.Elections {}

    @Nested
    @FullBuildTest
    class Registry extends SyncTestKit.Registry {}

    @Nested
    @FullBuildTest
    class Events extends SyncTestKit.Events {}

    @Nested
    @FullBuildTest
    class Shards extends SyncTestKit.Shards {}

    @Nested
    @FullBuildTest
    class Jobs extends SyncTestKit.Jobs {}

    @Nested
    @FullBuildTest
    class CoordinationInventory extends SyncTestKit.CoordinationInventory {}

    @Nested
    @FullBuildTest
    class Service extends CoreTestKit.Service {}

    @Nested
    @FullBuildTest
    class TopicInventory extends SyncTestKit.TopicInventory {}

    @Nested
    @FullBuildTest
    class Configuration extends SyncTestKit.Configuration {}
}
