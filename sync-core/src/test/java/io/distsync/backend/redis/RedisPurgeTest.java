package io.distsync.backend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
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
}
