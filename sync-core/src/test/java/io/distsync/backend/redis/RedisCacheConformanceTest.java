package io.distsync.backend.redis;

import io.distsync.ServiceFixture;
import io.distsync.Shared;
import io.distsync.cache.CacheConformance;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.RegisterExtension;

@ServerTest
class RedisCacheConformanceTest extends CacheConformance {

    @RegisterExtension
    static final Shared<RedisStore> STORE = RedisStore.SHARED;

    private static RedisServer server; // not shared, because the suite restarts it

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
