package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.BOUND;

import io.distsync.RoundTripCounts;
import io.distsync.SyncService;
import io.distsync.event.ReadingFleet;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Counts the commands that maps and recipes send to Redis. */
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

    @Test
    void everydayCallsTakeOneOrTwoRoundTrips() {
        try (RedisServer server = RedisServer.start(Durability.NONE);
                CountingProxy proxy = CountingProxy.to(server.port(), Protocol.REDIS);
                RedisSyncBackend counted = connect(proxy.port());
                RedisSyncBackend direct = connect(server.port());
                SyncService node = SyncService.builder(counted).timeout(BOUND).build();
                SyncService other = SyncService.builder(direct).timeout(BOUND).build()) {
            new RoundTripCounts(node, other, () -> proxy.traffic().calls()).assertAll();
        }
    }

    private static RedisSyncBackend connect(int port) {
        return RedisSyncBackend.builder(RedisURI.create("127.0.0.1", port))
                .heartbeat(Duration.ofMinutes(1))
                .sweep(Duration.ofMinutes(1))
                .build();
    }
}
