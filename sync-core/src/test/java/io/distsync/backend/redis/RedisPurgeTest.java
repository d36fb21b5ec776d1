package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.SyncBackend;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import org.junit.jupiter.api.Test;

@ServerTest
class RedisPurgeTest {

    private static final Topic<String> CART = Topic.of("cart", String.class);

    /** A dump also has the stream entries that are only marked as deleted. */
    private static final String FIND_SECRET = """
            for _, key in ipairs(redis.call('KEYS', '*')) do
              if string.find(redis.call('DUMP', key), 'secret') then return 1 end
            end
            return 0""";

    @Test
    void removalErasesTheBytesEvenOnAFullServer() {
        try (RedisServer redis = RedisServer.start(Durability.NONE);
                SyncBackend backend =
                        RedisSyncBackend.builder(RedisURI.create(redis.uri())).build();
                SyncService service = SyncService.using(backend)) {
            redis.call("CONFIG", "SET", "rdbcompression", "no");
            service.map(CART).put("a", "secret");
            service.map(CART).put("a", "public");
            assertThat(redis.call("EVAL", FIND_SECRET, "0")).isEqualTo(1L);
            redis.call("CONFIG", "SET", "maxmemory", "1");

            service.removeTopic(CART);

            assertThat(redis.call("EVAL", FIND_SECRET, "0")).isEqualTo(0L);
        }
    }

    /** The conformance fixture of a cluster cannot advance the time. */
    @Test
    @FullBuildTest
    void clusterSweepsTheSlotOfAPurgedTopic() {
        try (RedisCluster cluster = RedisCluster.start(3, Durability.NONE);
                RedisClusterClient driver =
                        RedisClusterClient.create(cluster.masters().get(0).uri())) {
            cluster.assumeShardedChannels();
            try (RedisClusterFixture fixture = new RedisClusterFixture(cluster, driver);
                    SyncBackend backend = fixture.open();
                    SyncService service = SyncService.using(backend)) {
                StoreAdmin admin = backend.admin().orElseThrow();
                service.send(CART, "secret");
                service.delete(CART);
                Version head = answer(admin.describe("cart")).orElseThrow().head();

                assertThat(answer(admin.purge("cart", head, 1))).isTrue();

                eventually().until(() -> answer(admin.describe("cart")).isEmpty());
                assertThat(service.send(CART, "new").version()).isGreaterThan(head);
            }
        }
    }
}
