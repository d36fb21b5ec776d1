package io.distsync.backend.redis;

import static io.distsync.testsupport.prerequisite.Prerequisite.WALL_CLOCK;

import io.distsync.Shared;
import io.distsync.backend.BackendFixture;
import io.distsync.backend.SyncBackendConformance;
import io.distsync.testsupport.prerequisite.Lacks;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the suite of the SPI on a server of its own, because some cases restart the server. */
@ServerTest
@Lacks(WALL_CLOCK)
class RedisBackendConformanceTest extends SyncBackendConformance {

    @RegisterExtension
    static final Shared<RedisStore> STORE = RedisStore.SHARED;

    private static RedisServer server;

    @BeforeAll
    static void start() {
        server = RedisServer.start(Durability.ALWAYS);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Override
    protected BackendFixture fixture() {
        return new RedisFixture(server, STORE.get().driver());
    }
}
