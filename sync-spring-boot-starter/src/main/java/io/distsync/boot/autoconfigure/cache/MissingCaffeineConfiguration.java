package io.distsync.boot.autoconfigure.cache;

import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer;
import org.springframework.cache.CacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Stops an application that configures Caffeine but lacks it. An earlier release of the starter brought Caffeine.
 * Without it, Spring Boot would use maps that have neither a size limit nor an expiry.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(CacheManagerCustomizer.class)
@ConditionalOnMissingClass("com.github.benmanes.caffeine.cache.Caffeine")
@ConditionalOnBean(CacheAspectSupport.class)
@ConditionalOnMissingBean(value = CacheManager.class, name = "cacheResolver")
class MissingCaffeineConfiguration {

    private static final String TYPE = "spring.cache.type";
    private static final String SPEC = "spring.cache.caffeine.spec";

    @Bean
    @ConditionalOnProperty(name = TYPE, havingValue = "caffeine")
    CacheManager cacheManager() {
        throw missingCaffeine(TYPE + "=caffeine");
    }

    /** Spring Boot calls this customizer only if it has found no other provider. */
    @Bean
    CacheManagerCustomizer<ConcurrentMapCacheManager> syncCaffeineCheck(
            Environment environment, ConfigurableListableBeanFactory beans) {
        return fallback -> {
            if (StringUtils.hasText(environment.getProperty(TYPE))) {
                return;
            }
            if (StringUtils.hasText(environment.getProperty(SPEC))) {
                throw missingCaffeine(SPEC);
            }
            for (String name : beans.getBeanNamesForType(CacheManagerCustomizer.class)) {
                if (beans.containsBeanDefinition(name) && customizesCaffeine(beans.getMergedBeanDefinition(name))) {
                    throw missingCaffeine("the bean '" + name + "'");
                }
            }
        };
    }

    private static boolean customizesCaffeine(BeanDefinition customizer) {
        Class<?> manager =
                customizer.getResolvableType().as(CacheManagerCustomizer.class).resolveGeneric();
        return manager != null && manager.getName().equals("org.springframework.cache.caffeine.CaffeineCacheManager");
    }

    private static IllegalStateException missingCaffeine(String setting) {
        return new IllegalStateException("Caffeine is not on the class path, but " + setting
                + " needs it. Add the dependency com.github.ben-manes.caffeine:caffeine, or remove " + setting + ".");
    }
}
