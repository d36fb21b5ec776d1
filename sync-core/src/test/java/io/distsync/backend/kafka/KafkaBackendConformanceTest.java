package io.distsync.backend.kafka;

import static io.distsync.testsupport.prerequisite.Prerequisite.WALL_CLOCK;

import io.distsync.backend.BackendFixture;
import io.distsync.backend.SyncBackendConformance;
import io.distsync.testsupport.prerequisite.Lacks;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Runs the suite of the SPI on servers of its own, because some cases restart Redis. */
@ServerTest
@FullBuildTest
@Lacks(WALL_CLOCK)
class KafkaBackendConformanceTest extends SyncBackendConformance {

    private static KafkaStore store;

    @BeforeAll
    static void start() {
        store = new KafkaStore(Durability.ALWAYS);
    }

    @AfterAll
    static void stop() {
        store.close();
    }

    @Override
    protected BackendFixture fixture() {
        return store.fixture();
    }
}
