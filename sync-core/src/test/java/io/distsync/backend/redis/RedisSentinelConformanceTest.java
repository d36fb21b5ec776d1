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
import io.distsync.testsupport.prerequisite.Lacks;
import io.distsync.testsupport.redis.RedisSentinels;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;

/**
 * Runs the suites of the SPI and of the service through sentinels. In the suite of the SPI, each restart is a failover.
 * The suite of the service runs after a failover.
 */
@ServerTest
@FullBuildTest
class RedisSentinelConformanceTest {

    @SuppressWarnings("NullAway.Init") // each suite starts the servers
    private static RedisSentinels sentinels;

    @SuppressWarnings("NullAway.Init") // each suite starts the servers
    private static RedisClient driver;

    private static void startServers() {
        sentinels = RedisSentinels.start(Durability.NONE);
        driver = RedisFixture.driver();
    }

    private static void stopServers() {
        driver.shutdown();
        sentinels.close();
    }

    @Nested
    @Lacks({TIME, WALL_CLOCK, CONNECTION, SILENCE, LOST_REPLY, REFUSAL, REWIND})
    class Backend extends SyncBackendConformance {

        @BeforeAll
        static void start() {
            startServers();
        }

        @AfterAll
        static void stop() {
            stopServers();
        }

        @Override
        protected BackendFixture fixture() {
            return new RedisSentinelFixture(sentinels, driver);
        }
    }

    @Nested
    @Lacks({CONNECTION, STORE_TIME, FEED_DELAY})
    class Service extends SyncServiceConformance {

        @BeforeAll
        static void start() {
            startServers();
            sentinels.failOver();
        }

        @AfterAll
        static void stop() {
            stopServers();
        }

        @Override
        protected ServiceFixture createFixture() {
            return ServiceFixture.of(new RedisSentinelFixture(sentinels, driver));
        }
    }
}
