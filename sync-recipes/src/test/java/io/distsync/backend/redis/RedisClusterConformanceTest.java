package io.distsync.backend.redis;

import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.prerequisite.Prerequisite.FEED_DELAY;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOST_REPLY;
import static io.distsync.testsupport.prerequisite.Prerequisite.REFUSAL;
import static io.distsync.testsupport.prerequisite.Prerequisite.REWIND;
import static io.distsync.testsupport.prerequisite.Prerequisite.SILENCE;
import static io.distsync.testsupport.prerequisite.Prerequisite.STORE_TIME;
import static io.distsync.testsupport.prerequisite.Prerequisite.TIME;
import static io.distsync.testsupport.prerequisite.Prerequisite.WALL_CLOCK;

import io.distsync.ServiceFixture;
import io.distsync.SyncServiceConformance;
import io.distsync.backend.BackendFixture;
import io.distsync.backend.SyncBackendConformance;
import io.distsync.cache.CacheConformance;
import io.distsync.shard.ShardConformance;
import io.distsync.testsupport.prerequisite.Lacks;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.cluster.RedisClusterClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;

/** Runs the suites that depend on the topology on a Redis Cluster of three masters. Each suite starts its own cluster. */
@ServerTest
@FullBuildTest
class RedisClusterConformanceTest {

    @SuppressWarnings("NullAway.Init") // each suite starts the servers
    private static RedisCluster cluster;

    @SuppressWarnings("NullAway.Init") // each suite starts the servers
    private static RedisClusterClient driver;

    private static void startServers(Durability durability) {
        cluster = RedisCluster.start(3, durability);
        driver = RedisClusterClient.create(cluster.masters().get(0).uri());
        cluster.assumeShardedChannels();
    }

    private static void stopServers() {
        driver.shutdown();
        cluster.close();
    }

    @Nested
    @Lacks({TIME, WALL_CLOCK, CONNECTION, SILENCE, LOST_REPLY, REFUSAL, REWIND})
    class Backend extends SyncBackendConformance {

        @BeforeAll
        static void start() {
            startServers(Durability.ALWAYS);
        }

        @AfterAll
        static void stop() {
            stopServers();
        }

        @Override
        protected BackendFixture fixture() {
            return new RedisClusterFixture(cluster, driver);
        }
    }

    @Nested
    @Lacks({CONNECTION, STORE_TIME, FEED_DELAY})
    class Service extends SyncServiceConformance {

        @BeforeAll
        static void start() {
            startServers(Durability.NONE);
        }

        @AfterAll
        static void stop() {
            stopServers();
        }

        @Override
        protected ServiceFixture createFixture() {
            return ServiceFixture.of(new RedisClusterFixture(cluster, driver));
        }
    }

    @Nested
    class Caches extends CacheConformance {

        @BeforeAll
        static void start() {
            startServers(Durability.NONE);
        }

        @AfterAll
        static void stop() {
            stopServers();
        }

        @Override
        protected ServiceFixture createFixture() {
            return new RedisCacheFixture(
                    cluster.masters(), uri -> RedisSyncBackend.builder(driver, uri), RedisSyncBackend.Builder::build);
        }
    }

    @Nested
    class Shards extends ShardConformance {

        @BeforeAll
        static void start() {
            startServers(Durability.NONE);
        }

        @AfterAll
        static void stop() {
            stopServers();
        }

        @Override
        protected ServiceFixture createStore() {
            return new ClusterClockFixture(cluster, driver);
        }
    }
}
