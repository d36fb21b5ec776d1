package io.distsync.backend.redis;

import io.distsync.event.ReadingFleet;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Counts the commands that recipes send to Redis. */
@ServerTest
class RedisRecipeCallsTest {

    @Test
    void anEventCostsOneCommandPerNode() {
        try (RedisServer server = RedisServer.start(Durability.NONE);
                CountingProxy proxy = CountingProxy.to(server.port(), Protocol.REDIS);
                ReadingFleet fleet = new ReadingFleet(connect(server.port()), () -> connect(proxy.port()))) {
            fleet.assertOneReadPerNodeAndCommit(() -> proxy.traffic().calls("EVALSHA"));
        }
    }

    private static RedisSyncBackend connect(int port) {
        return RedisSyncBackend.builder(RedisURI.create("127.0.0.1", port))
                .heartbeat(Duration.ofMinutes(1))
                .sweep(Duration.ofMinutes(1))
                .build();
    }
}
