package io.distsync.boot.internal.redis;

import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.time.TimeSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/** Configures Redis mode with the server of the application's connection factory. */
@Import(RedisClientConfiguration.class)
class RedisBackendConfiguration {

    /** Connects in the background, so the application starts even if Redis is down. */
    @Bean
    RedisSyncBackend syncBackend(DerivedRedisClient client, SyncProperties properties, TimeSource time) {
        return client.backend(properties, time).build();
    }

    @Bean
    RedisWarmUp syncRedisWarmUp(SyncProperties properties, BeanFactory beans) {
        return RedisWarmUp.of(properties, beans);
    }
}
