package io.distsync.boot.autoconfigure.config;

import io.distsync.boot.LiveProperties;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.config.SyncConfig;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Scope;

/** Auto-configuration for {@link LiveProperties} and, if the application imports {@code sync:}, for {@link SyncConfig}. */
@AutoConfiguration(after = SyncAutoConfiguration.class)
@Import(ImportConfiguration.class)
public final class SyncConfigAutoConfiguration {

    /** Serves each injection point for which no bean has the exact generic type. */
    @Bean
    @Scope(ConfigurableBeanFactory.SCOPE_PROTOTYPE)
    @Fallback
    LiveProperties<?> syncLiveProperties(
            DependencyDescriptor point, ObjectProvider<LiveEnvironment> environment, BeanFactory beans) {
        Class<?> type = point.getResolvableType().as(LiveProperties.class).resolveGeneric(0);
        if (type == null) {
            throw new IllegalStateException("LiveProperties needs a type argument at " + point.getMember());
        }
        LiveEnvironment live = environment.getIfAvailable();
        return live == null ? LiveProperties.of(beans.getBean(type)) : live.properties(type);
    }
}
