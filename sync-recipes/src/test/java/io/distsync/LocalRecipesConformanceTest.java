package io.distsync;

import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.prerequisite.Prerequisite.FEED_DELAY;
import static io.distsync.testsupport.prerequisite.Prerequisite.FLUSH_CACHES;
import static io.distsync.testsupport.prerequisite.Prerequisite.FOREIGN_DATA;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOSE_LOG;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOSE_STATE;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOSE_TOPIC;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOST_REPLY;
import static io.distsync.testsupport.prerequisite.Prerequisite.REFUSAL;
import static io.distsync.testsupport.prerequisite.Prerequisite.RESTART;
import static io.distsync.testsupport.prerequisite.Prerequisite.REWIND;
import static io.distsync.testsupport.prerequisite.Prerequisite.SERIALIZES;
import static io.distsync.testsupport.prerequisite.Prerequisite.SHARED_CACHE_LEVEL;
import static io.distsync.testsupport.prerequisite.Prerequisite.SILENCE;
import static io.distsync.testsupport.prerequisite.Prerequisite.UNKNOWN_LAYOUT;
import static io.distsync.testsupport.prerequisite.Prerequisite.WALL_CLOCK;

import io.distsync.backend.BackendFixture;
import io.distsync.testkit.CoreTestKit;
import io.distsync.testkit.SyncTestKit;
import io.distsync.testsupport.prerequisite.Lacks;
import io.distsync.testsupport.tier.WithoutSuites;

/** Runs the suites of the recipes on the local backend, beside {@link LocalLeasesConformanceTest} in another JVM. */
@WithoutSuites({
    CoreTestKit.Backend.class,
    CoreTestKit.Service.class,
    SyncTestKit.Locks.class,
    SyncTestKit.Semaphores.class,
    SyncTestKit.Elections.class,
    SyncTestKit.Registry.class
})
@Lacks({
    WALL_CLOCK,
    CONNECTION,
    SILENCE,
    LOST_REPLY,
    REFUSAL,
    RESTART,
    REWIND,
    LOSE_STATE,
    LOSE_LOG,
    LOSE_TOPIC,
    FLUSH_CACHES,
    FOREIGN_DATA,
    UNKNOWN_LAYOUT,
    FEED_DELAY,
    SERIALIZES,
    SHARED_CACHE_LEVEL
})
class LocalRecipesConformanceTest extends SyncTestKit {

    @Override
    protected BackendFixture backendFixture() {
        return new LocalBackendFixture();
    }
}
