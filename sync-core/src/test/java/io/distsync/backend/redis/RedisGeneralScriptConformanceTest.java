package io.distsync.backend.redis;

import static io.distsync.testsupport.prerequisite.Prerequisite.WALL_CLOCK;

import io.distsync.backend.BackendFixture;
import io.distsync.backend.SyncBackendConformance;
import io.distsync.testsupport.prerequisite.Lacks;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Runs the backend conformance suite without the fast scripts. */
@ServerTest
@FullBuildTest
@Lacks(WALL_CLOCK)
class RedisGeneralScriptConformanceTest extends SyncBackendConformance {

    private static RedisServer server;
    private static RedisClient driver;

    @BeforeAll
    static void start() {
        server = RedisServer.start(Durability.ALWAYS);
        driver = RedisFixture.driver();
    }

    @AfterAll
    static void stop() {
        driver.shutdown();
        server.close();
    }

    @Override
    protected BackendFixture fixture() {
        return new RedisFixture(server, driver, true);
    }
}
