package io.distsync.boot.internal.cache;

import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.ServerTest;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;

@ServerTest
class RedisSpringCacheTest extends SpringCacheConformance {

    @Override
    void start() {
        RedisServer redis = closeLater(RedisServer.start(RedisServer.Durability.NONE));
        addNodes(
                2,
                node -> node.register(DataRedisAutoConfiguration.class),
                "sync.mode=redis",
                "spring.data.redis.url=" + redis.uri());
    }
}
