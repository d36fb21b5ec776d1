package io.distsync.boot.internal.redis;

import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.SyncModeProvider;
import io.distsync.boot.autoconfigure.SyncProperties;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/** Provides Redis mode. */
public final class RedisModeProvider implements SyncModeProvider {

    @Override
    public String name() {
        return "redis";
    }

    @Override
    public Class<?> configuration() {
        return RedisBackendConfiguration.class;
    }

    @Override
    public String describeStore(ApplicationContext context) {
        return "in Redis at " + context.getBean(DerivedRedisClient.class).address() + " and the prefix '"
                + context.getBean(SyncProperties.class).prefix() + "'";
    }

    @Override
    public <R> R read(ConfigurableEnvironment environment, String topic, Function<SyncBackend, R> reader) {
        return RedisStartupRead.read(environment, reader);
    }

    @Override
    public boolean readsStoreOf(ConfigurableListableBeanFactory beans) {
        return RedisClientConfiguration.isAutoConfigured(beans);
    }

    @Override
    public Set<String> usedSettings() {
        return Set.of("redis", "prefix", "heartbeat", "circuit-breaker");
    }

    @Override
    public Map<String, List<String>> requiredLibraries() {
        return Map.of(
                "org.springframework.boot:spring-boot-starter-data-redis",
                List.of(
                        "org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration",
                        "io.lettuce.core.RedisClient",
                        "org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory"));
    }
}
