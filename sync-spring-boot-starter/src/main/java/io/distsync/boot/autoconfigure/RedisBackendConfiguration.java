package io.distsync.boot.autoconfigure;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.time.TimeSource;
import io.lettuce.core.RedisClient;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** Configures Redis mode with the server of the application's connection factory. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnMode(SyncMode.REDIS)
@ConditionalOnClass({RedisClient.class, LettuceConnectionFactory.class, DataRedisConnectionDetails.class})
@ConditionalOnMissingBean({SyncBackend.class, SyncService.class})
@Import(RedisClientConfiguration.class)
class RedisBackendConfiguration {

    /** Connects in the background, so the application starts even if Redis is down. */
    @Bean
    RedisSyncBackend syncBackend(DerivedRedisClient client, SyncProperties properties, TimeSource time) {
        properties.requireMode(SyncMode.REDIS);
        return client.backend(properties, time).build();
    }

    @Bean
    RedisWarmUp syncRedisWarmUp(SyncWarmUpProperties properties, BeanFactory beans) {
        return RedisWarmUp.of(properties, beans);
    }
}
