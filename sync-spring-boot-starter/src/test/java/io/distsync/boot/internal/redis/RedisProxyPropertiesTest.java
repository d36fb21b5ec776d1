package io.distsync.boot.internal.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@ServerTest
class RedisProxyPropertiesTest {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(DataRedisAutoConfiguration.class, SyncAutoConfiguration.class))
            .withPropertyValues("sync.mode=redis", "sync.timeout=60s", "sync.redis.sharded=true");

    @Test
    void shardedAddressServesTheApplicationAndItsImportOnceTheLossIsAccepted() {
        try (RedisCluster cluster = RedisCluster.start(1, Durability.NONE)) {
            cluster.assumeShardedChannels();
            ApplicationContextRunner sharded = runner.withPropertyValues(
                    "spring.data.redis.url=" + cluster.masters().get(0).uri());

            sharded.run(context -> assertThat(context)
                    .getFailure()
                    .rootCause()
                    .hasMessageContainingAll("sync.redis.allow-undetected-failovers", "a fencing token can repeat"));
            sharded.withPropertyValues("sync.redis.allow-undetected-failovers=true")
                    .run(context -> {
                        Version written = context.getBean(SyncService.class)
                                .send(Topic.of("t", String.class), "a")
                                .version();
                        Page imported = RedisStartupRead.read(
                                context.getEnvironment(),
                                backend -> backend.read("t", Selection.none())
                                        .toCompletableFuture()
                                        .join());
                        assertThat(imported.head()).isEqualTo(written);
                    });
        }
    }
}
