package io.distsync.boot.internal.cache;

import io.distsync.backend.PayloadFormat;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.cache.SyncCaches;
import io.distsync.time.TimeSource;
import java.util.ArrayList;
import java.util.List;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.annotation.RegisterReflection;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.core.env.Environment;

/** Configures near caches as the provider of an application with {@code @EnableCaching}. */
@Configuration(proxyBeanMethods = false)
@Conditional(OnNearCacheCondition.class)
@ConditionalOnBean({ActiveService.class, CacheAspectSupport.class})
@ConditionalOnMissingBean(
        value = CacheManager.class,
        name = {"cacheManager", "cacheResolver"})
@ImportRuntimeHints(AbortedTransactions.Hints.class)
public class CacheManagerConfiguration {

    @Bean
    @RegisterReflection(classes = SimpleKey.class, memberCategories = MemberCategory.ACCESS_DECLARED_FIELDS)
    SyncCacheManager cacheManager(
            SyncCaches caches,
            SyncCacheProperties properties,
            @Qualifier("syncCacheFormat") ObjectProvider<PayloadFormat<Object>> format,
            ConfigurableListableBeanFactory beans,
            Environment environment,
            TimeSource time) {
        List<String> packages = new ArrayList<>(properties.trustedPackages());
        if (AutoConfigurationPackages.has(beans)) {
            packages.addAll(AutoConfigurationPackages.get(beans));
        }
        TrustedClasses trusted = new TrustedClasses(packages, beans.getBeanClassLoader());
        return new SyncCacheManager(
                caches,
                FormerProvider.applyTo(properties, environment, beans),
                format.getIfAvailable(() -> new CacheValueFormat(trusted)),
                trusted,
                new DeclaredCaches(beans),
                time);
    }

    @Bean
    static SyncCacheInterceptor.Installer syncCacheInterceptorInstaller(BeanFactory beans) {
        return new SyncCacheInterceptor.Installer(beans);
    }

    @Bean
    static WritePreview.Registrar syncCacheWritePreviewRegistrar() {
        return new WritePreview.Registrar();
    }
}
