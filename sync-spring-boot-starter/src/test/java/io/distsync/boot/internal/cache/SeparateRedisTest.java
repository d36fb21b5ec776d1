package io.distsync.boot.internal.cache;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.PayloadFormat;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cache.SyncCacheAutoConfiguration;
import io.distsync.boot.autoconfigure.health.SyncHealthAutoConfiguration;
import io.distsync.boot.internal.health.SyncHealthIndicator;
import io.distsync.cache.CacheMode;
import io.distsync.codec.Codec;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.context.ApplicationContext;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

@FullBuildTest
class SeparateRedisTest {

    @ParameterizedTest
    @ValueSource(strings = {"url", "connection-factory"})
    void cachesUseTheirOwnRedisAndFormatAndReportAnOutage(String property) {
        try (RedisServer state = RedisServer.start(RedisServer.Durability.NONE);
                RedisServer separate = RedisServer.start(RedisServer.Durability.NONE)) {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            DataRedisAutoConfiguration.class,
                            SyncAutoConfiguration.class,
                            SyncCacheAutoConfiguration.class,
                            SyncHealthAutoConfiguration.class))
                    .withUserConfiguration(CachingNodes.Caching.class)
                    .withBean(
                            "cacheRedis",
                            LettuceConnectionFactory.class,
                            () -> new LettuceConnectionFactory("127.0.0.1", separate.port()),
                            bean -> ((AbstractBeanDefinition) bean).setDefaultCandidate(false))
                    .withBean(
                            "syncCacheFormat",
                            PayloadFormat.class,
                            () -> Codec.json().format(Object.class))
                    .withPropertyValues(
                            "sync.mode=redis",
                            "sync.cache.enabled=true",
                            "spring.data.redis.url=" + state.uri(),
                            "sync.cache.redis." + property + "="
                                    + (property.equals("url") ? separate.uri() : "cacheRedis"))
                    .run(context -> {
                        Cache cache = context.getBean(SyncCacheManager.class).getCache("prices");
                        awaitMode(context, CacheMode.NORMAL, Status.UP);
                        eventually().untilAsserted(() -> {
                            cache.put("tea", List.of(1, 2));
                            assertThat((List<?>) separate.call("KEYS", "*tea*"))
                                    .singleElement()
                                    .satisfies(key -> assertThat(separate.call("GETRANGE", key.toString(), "-21", "-1"))
                                            .asString()
                                            .matches("\\[1,2]\\s+"));
                        });
                        assertThat((List<?>) state.call("KEYS", "*tea*")).isEmpty();

                        separate.kill();
                        awaitMode(context, CacheMode.LOCAL_ONLY, SyncHealthIndicator.DEGRADED);
                        cache.evict("tea");
                        assertThat(cache.get("tea", () -> 2)).isEqualTo(2);

                        separate.start();
                        awaitMode(context, CacheMode.NORMAL, Status.UP);
                    });
        }
    }

    @Test
    void shardedAddressServesTheCachesOnceTheLossIsAccepted() {
        try (RedisCluster cluster = RedisCluster.start(1, RedisServer.Durability.NONE)) {
            cluster.assumeShardedChannels();
            RedisServer shard = cluster.masters().get(0);
            ApplicationContextRunner runner = new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(SyncAutoConfiguration.class, SyncCacheAutoConfiguration.class))
                    .withUserConfiguration(CachingNodes.Caching.class)
                    .withPropertyValues(
                            "sync.mode=local",
                            "sync.cache.enabled=true",
                            "sync.cache.redis.url=" + shard.uri(),
                            "sync.cache.redis.sharded=true");

            runner.run(context -> assertThat(context)
                    .getFailure()
                    .rootCause()
                    .hasMessageContaining("sync.cache.redis.allow-undetected-failovers"));
            runner.withPropertyValues("sync.cache.redis.allow-undetected-failovers=true")
                    .run(context -> eventually().untilAsserted(() -> {
                        context.getBean(SyncCacheManager.class)
                                .getCache("prices")
                                .put("tea", 1);
                        assertThat((List<?>) shard.call("KEYS", "*tea*")).isNotEmpty();
                    }));
        }
    }

    private static void awaitMode(ApplicationContext context, CacheMode mode, Status status) {
        MeterRegistry registry = new SimpleMeterRegistry();
        context.getBean("syncCacheMeters", MeterBinder.class).bindTo(registry);
        eventually().untilAsserted(() -> {
            Health health = context.getBean(SyncHealthIndicator.class).health();
            assertThat(health.getStatus()).isEqualTo(status);
            assertThat(health.getDetails().get("caches")).asString().contains(mode.name());
            assertThat(registry.get("sync.cache.mode")
                            .tags(Tags.of(CacheMeters.MODE.of(mode)))
                            .gauge()
                            .value())
                    .isEqualTo(1);
        });
    }
}
