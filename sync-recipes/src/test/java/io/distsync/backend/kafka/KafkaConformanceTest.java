package io.distsync.backend.kafka;

import static io.distsync.testsupport.prerequisite.Prerequisite.FEED_DELAY;
import static io.distsync.testsupport.prerequisite.Prerequisite.SNAPSHOTS;

import io.distsync.ServiceFixture;
import io.distsync.Shared;
import io.distsync.backend.BackendFixture;
import io.distsync.backend.redis.RedisCacheFixture;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.testkit.CoreTestKit;
import io.distsync.testkit.SyncTestKit;
import io.distsync.testsupport.prerequisite.Lacks;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.SampledTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.testsupport.tier.WithoutSuites;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the test kit on one Redis server and one broker, beside {@link KafkaBackendConformanceTest} in another JVM. */
@ServerTest
@WithoutSuites(CoreTestKit.Backend.class)
@Lacks({FEED_DELAY, SNAPSHOTS})
class KafkaConformanceTest extends SyncTestKit {

    @RegisterExtension
    static final Shared<KafkaStore> STORE = KafkaStore.SHARED;

    @Override
    protected BackendFixture backendFixture() {
        return STORE.get().fixture();
    }

    @Nested
    @SampledTest
    class Service extends CoreTestKit.Service {}

    @Nested
    @FullBuildTest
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
                    redis -> STORE.get().on(redis).build());
        }
    }

    @Nested
    @FullBuildTest
    class Configuration extends SyncTestKit.Configuration {}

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
    class Locks extends SyncTestKit.Locks {}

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
    class CoordinationInventory extends SyncTestKit.CoordinationInventory {}

    @Nested
    @FullBuildTest
    class TopicInventory extends SyncTestKit.TopicInventory {}

    @Nested
    @FullBuildTest
    class Backups extends SyncTestKit.Backups {}
}
