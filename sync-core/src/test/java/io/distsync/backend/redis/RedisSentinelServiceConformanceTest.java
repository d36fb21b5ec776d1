package io.distsync.backend.redis;

import io.distsync.ServiceFixture;
import io.distsync.SyncServiceConformance;
import io.distsync.testsupport.redis.RedisSentinels;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Runs the service conformance suite through sentinels, after a failover. */
@ServerTest
@FullBuildTest
class RedisSentinelServiceConformanceTest extends SyncServiceConformance {

    private static RedisSentinels sentinels;
    private static RedisClient driver;

    @BeforeAll
    static void start() {
        sentinels = RedisSentinels.start(Durability.NONE);
        sentinels.failOver();
        driver = RedisFixture.driver();
    }

    @AfterAll
    static void stop() {
        driver.shutdown();
        sentinels.close();
    }

    @Override
    protected ServiceFixture createFixture() {
        return new RedisServiceFixture(new RedisSentinelFixture(sentinels, driver));
    }
}
