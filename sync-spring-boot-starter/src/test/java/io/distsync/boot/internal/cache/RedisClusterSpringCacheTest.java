package io.distsync.boot.internal.cache;

import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.FullBuildTest;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;

@FullBuildTest
class RedisClusterSpringCacheTest extends SpringCacheConformance {

    @Override
    void start() {
        RedisCluster cluster = closeLater(RedisCluster.start(3, RedisServer.Durability.NONE));
        cluster.assumeShardedChannels();
        addNodes(
                10,
                node -> node.register(DataRedisAutoConfiguration.class),
                "sync.mode=redis",
                "spring.data.redis.cluster.nodes=127.0.0.1:"
                        + cluster.masters().get(0).port());
    }
}
