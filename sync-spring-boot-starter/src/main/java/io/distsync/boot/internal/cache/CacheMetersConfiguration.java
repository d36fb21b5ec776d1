package io.distsync.boot.internal.cache;

import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.cache.SyncCaches;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures the meters of the caches. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(MeterBinder.class)
@ConditionalOnBean(ActiveService.class)
public class CacheMetersConfiguration {

    @Bean
    MeterBinder syncCacheMeters(ObjectProvider<SyncCaches> sources) {
        return registry ->
                sources.forEach(caches -> caches.onOpen(cache -> new CacheMeters(cache, registry).register()));
    }
}
