package io.distsync.backend.raft;

import static io.distsync.testsupport.prerequisite.Prerequisite.FLUSH_CACHES;
import static io.distsync.testsupport.prerequisite.Prerequisite.FOREIGN_DATA;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOSE_LOG;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOSE_STATE;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOSE_TOPIC;
import static io.distsync.testsupport.prerequisite.Prerequisite.REWIND;
import static io.distsync.testsupport.prerequisite.Prerequisite.SILENCE;
import static io.distsync.testsupport.prerequisite.Prerequisite.UNKNOWN_LAYOUT;

import io.distsync.backend.BackendFixture;
import io.distsync.backend.SyncBackendConformance;
import io.distsync.testsupport.prerequisite.Lacks;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.RegisterExtension;

@ServerTest
@Lacks({SILENCE, REWIND, LOSE_STATE, LOSE_LOG, LOSE_TOPIC, FLUSH_CACHES, FOREIGN_DATA, UNKNOWN_LAYOUT})
@FullBuildTest
class ThreeMembersBackendConformanceTest extends SyncBackendConformance {

    @Order(0) // a replaced cluster must start before the suite records the running threads
    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(3, TestClock.manual());

    @Override
    protected BackendFixture fixture() {
        return CLUSTER.fixture();
    }
}
