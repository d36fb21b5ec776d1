package io.distsync.backend.redis;

import static io.distsync.testsupport.prerequisite.Prerequisite.FEED_DELAY;
import static io.distsync.testsupport.prerequisite.Prerequisite.SNAPSHOTS;

import io.distsync.Shared;
import io.distsync.backend.BackendFixture;
import io.distsync.testkit.CoreTestKit;
import io.distsync.testsupport.prerequisite.Lacks;
import io.distsync.testsupport.tier.EssentialTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.testsupport.tier.WithoutSuites;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the suite of the service on one Redis server, beside {@link RedisBackendConformanceTest} in another JVM. */
@ServerTest
@WithoutSuites(CoreTestKit.Backend.class)
@Lacks({FEED_DELAY, SNAPSHOTS})
class RedisConformanceTest extends CoreTestKit {

    @RegisterExtension
    static final Shared<RedisStore> STORE = RedisStore.SHARED;

    @Override
    protected BackendFixture backendFixture() {
        return STORE.get().fixture();
    }

    @Nested
    @EssentialTest
    class Service extends CoreTestKit.Service {}
}
