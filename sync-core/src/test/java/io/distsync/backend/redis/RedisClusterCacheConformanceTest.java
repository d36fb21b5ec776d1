package io.distsync.backend.redis;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distsync.ServiceFixture;
import io.distsync.cache.CacheConformance;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.cluster.RedisClusterClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

@ServerTest
@FullBuildTest
class RedisClusterCacheConformanceTest extends CacheConformance {

    private static RedisCluster cluster;
    private static RedisClusterClient driver;

    @BeforeAll
    static void start() {
        cluster = RedisCluster.start(3, Durability.NONE);
        driver = RedisClusterClient.create(cluster.masters().get(0).uri());
        assumeTrue(cluster.hasShardedChannels(), "the cluster is older than 7.0");
    }

    @AfterAll
    static void stop() {
        driver.shutdown();
        cluster.close();
    }

    @Override
    protected ServiceFixture createFixture() {
        return new RedisCacheFixture(
                cluster.masters(), uri -> RedisSyncBackend.builder(driver, uri), RedisSyncBackend.Builder::build);
    }
}
