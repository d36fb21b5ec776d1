package io.distsync.boot.autoconfigure.config;

import io.distsync.boot.LiveProperties;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.internal.config.ImportConfiguration;
import io.distsync.boot.internal.config.importing.LiveEnvironment;
import io.distsync.boot.internal.injection.CurrentInjection;
import io.distsync.config.SyncConfig;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.annotation.RegisterReflection;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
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
@RegisterReflection(classes = CurrentInjection.class, memberCategories = MemberCategory.INVOKE_DECLARED_CONSTRUCTORS)
public final class SyncConfigAutoConfiguration {

    /** Serves each injection point for which no bean has the exact generic type, even if sync is disabled. */
    @Bean
    @Scope(ConfigurableBeanFactory.SCOPE_PROTOTYPE)
    @Fallback
    @Nullable
    LiveProperties<?> syncLiveProperties(
            ObjectProvider<LiveEnvironment> environment, AutowireCapableBeanFactory beans) {
        DependencyDescriptor point =
                CurrentInjection.of(LiveProperties.class, beans).orElse(null);
        if (point == null) {
            return null;
        }
        Class<?> type = point.getResolvableType().as(LiveProperties.class).resolveGeneric(0);
        if (type == null) {
            throw new IllegalStateException("LiveProperties needs a type argument at " + point.getMember());
        }
        LiveEnvironment live = environment.getIfAvailable();
        return live == null ? LiveProperties.of(beans.getBean(type)) : live.properties(type, beans);
    }
}
