package io.distsync.boot.autoconfigure.cache;

import com.github.benmanes.caffeine.cache.CacheLoader;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.CaffeineSpec;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer;
import org.springframework.cache.CacheManager;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * Keeps applications working that relied on Spring Boot's simple cache provider. This library brings Caffeine, which
 * Spring Boot prefers. Without settings, the two providers behave alike, except that Caffeine rejects methods that
 * return a future or a publisher.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass({CacheManagerCustomizer.class, CaffeineCacheManager.class, Caffeine.class})
@ConditionalOnBean(CacheAspectSupport.class)
@ConditionalOnMissingBean({CacheManager.class, Caffeine.class, CaffeineSpec.class, CacheLoader.class})
class CaffeineFallbackConfiguration {

    @Bean
    @ConditionalOnMissingBean
    CacheManagerCustomizer<CaffeineCacheManager> syncCaffeineFallback(Environment environment) {
        return manager -> {
            if (!environment.containsProperty("spring.cache.type")
                    && !environment.containsProperty("spring.cache.caffeine.spec")) {
                // A method with sync = true must stay on the thread that has the caller's transaction.
                manager.setCaffeine(Caffeine.newBuilder().executor(Runnable::run));
                manager.setAsyncCacheMode(true);
            }
        };
    }
}
