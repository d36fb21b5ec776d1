package io.distsync.backend.redis;

import static io.distsync.testsupport.prerequisite.Prerequisite.FEED_DELAY;
import static io.distsync.testsupport.prerequisite.Prerequisite.SNAPSHOTS;

import io.distsync.ServiceFixture;
import io.distsync.Shared;
import io.distsync.backend.BackendFixture;
import io.distsync.testkit.CoreTestKit;
import io.distsync.testkit.SyncTestKit;
import io.distsync.testsupport.prerequisite.Lacks;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.testsupport.tier.WithoutSuites;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the suites of the recipes on one Redis server. */
@ServerTest
@WithoutSuites({CoreTestKit.Backend.class, CoreTestKit.Service.class})
@Lacks({FEED_DELAY, SNAPSHOTS})
class RedisRecipesConformanceTest extends SyncTestKit {

    @RegisterExtension
    static final Shared<RedisStore> STORE = RedisStore.SHARED;

    @Override
    protected BackendFixture backendFixture() {
        return STORE.get().fixture();
    }

    @Nested
    class Caches extends SyncTestKit.Caches {

        private static RedisServer server;

        @BeforeAll
        static void start() {
            server = RedisServer.start(Durability.NONE);
        }

        @AfterAll
        static void stop() {
            server.close();
        }

        @Override
        protected ServiceFixture createFixture() {
            return new RedisCacheFixture(
                    List.of(server),
                    uri -> RedisSyncBackend.builder(STORE.get().driver(), uri),
                    RedisSyncBackend.Builder::build);
        }
    }
}
