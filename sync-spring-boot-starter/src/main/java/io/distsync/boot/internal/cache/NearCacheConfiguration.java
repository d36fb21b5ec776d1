package io.distsync.boot.internal.cache;

import io.distsync.admin.ResourceKind;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.internal.StoreResetListener;
import io.distsync.boot.internal.redis.SeparateCacheStore;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.time.TimeSource;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.task.TaskDecorator;
import org.springframework.core.task.support.CompositeTaskDecorator;
import org.springframework.core.task.support.ContextPropagatingTaskDecorator;
import org.springframework.util.function.SingletonSupplier;

/** Configures {@link SyncCaches}, which opens no thread or connection before its first cache. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBean(ActiveService.class)
@EnableConfigurationProperties(SyncCacheProperties.class)
public class NearCacheConfiguration {

    /** The client is a separate bean, so that it is closed after the caches. Tests with an in-memory store ignore it. */
    @Bean
    @ConditionalOnMissingBean(value = SyncCaches.class, name = "syncTestBackend")
    SeparateCacheStore syncSeparateCacheStore(SyncCacheProperties properties, ConfigurableBeanFactory beans) {
        SyncCacheProperties.Redis redis = properties.redis();
        return new SeparateCacheStore(
                redis.url(), redis.connectionFactory(), redis.sharded(), redis.allowUndetectedFailovers(), beans);
    }

    /** Marks that Micrometer's context propagation is present. A decorator bean would also apply to the executors of the application. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "io.micrometer.context.ContextSnapshot")
    static class Propagation {}

    @Bean
    @ConditionalOnMissingBean
    SyncCaches syncCaches(
            ActiveService active,
            SyncProperties properties,
            TimeSource time,
            Optional<SeparateCacheStore> separate,
            Optional<Propagation> propagation,
            ListableBeanFactory beans) {
        SyncCaches.Builder builder = SyncCaches.builder(active.service()).time(time);
        separate.flatMap(store -> store.open(properties, time)).ifPresent(builder::store);
        if (propagation.isPresent()
                || BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, TaskDecorator.class, true, false).length
                        > 0) {
            // A decorator may depend on a bean that uses a cache.
            SingletonSupplier<TaskDecorator> decorators =
                    SingletonSupplier.of(() -> new CompositeTaskDecorator(Stream.concat(
                                    beans.getBeanProvider(TaskDecorator.class).orderedStream(),
                                    propagation.map(present -> new ContextPropagatingTaskDecorator()).stream())
                            .toList()));
            builder.loaderDecorator(task -> decorators.obtain().decorate(task));
        }
        return builder.build();
    }

    @Bean
    @Lazy
    @ConditionalOnSingleCandidate(SyncCaches.class)
    ResourceKind syncCacheInventory(SyncCaches caches, ObjectProvider<SyncCacheManager> managers) {
        return caches.inventory(() -> managers.stream()
                .flatMap(
                        manager -> manager.getCacheNames().stream().map(name -> Map.entry(name, manager.options(name))))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (first, second) -> first)));
    }

    @Bean
    StoreResetListener syncCachesReset(ObjectProvider<SyncCaches> sources) {
        return () -> sources.forEach(source -> source.caches().forEach(SyncCache::clear));
    }

    @Bean
    @RegisterReflectionForBinding(CachesSection.Descriptor.class)
    CachesSection syncCachesSection(ObjectProvider<SyncCaches> caches) {
        return new CachesSection(caches.stream().toList());
    }
}
