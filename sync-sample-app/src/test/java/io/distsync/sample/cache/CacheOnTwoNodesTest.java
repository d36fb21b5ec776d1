package io.distsync.sample.cache;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.cache.CacheMode;
import io.distsync.sample.SampleApplication;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.FullBuildTest;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

@FullBuildTest
class CacheOnTwoNodesTest {

    @Test
    void nodesShareLoadsAndEvictions() {
        try (RedisServer redis = RedisServer.start(RedisServer.Durability.NONE);
                ConfigurableApplicationContext first = start(redis, "one");
                ConfigurableApplicationContext second = start(redis, "other")) {
            CacheController one = first.getBean(CacheController.class);
            CacheController other = second.getBean(CacheController.class);
            eventually()
                    .until(() -> one.view().mode() == CacheMode.NORMAL
                            && other.view().mode() == CacheMode.NORMAL);

            assertThat(one.read("tea").product()).isEqualTo(other.read("tea").product());
            assertThat(other.view().storeHits()).isEqualTo(1);

            Product raised = one.raise("tea");
            eventually().until(() -> other.read("tea").product().equals(raised));
        }
    }

    private static ConfigurableApplicationContext start(RedisServer redis, String node) {
        return SpringApplication.run(
                SampleApplication.class,
                "--server.port=0",
                "--server.address=127.0.0.1",
                "--spring.main.banner-mode=off",
                "--sync.mode=redis",
                "--sync.timeout=30s",
                "--sync.heartbeat=10s",
                "--spring.data.redis.url=" + redis.uri(),
                "--sample.node=" + node);
    }
}
