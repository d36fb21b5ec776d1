package io.distsync.boot.internal.injection;

import io.distsync.DistributedSync;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.Topic;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.internal.value.Fields;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.annotation.RegisterReflection;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.web.context.reactive.ReactiveWebApplicationContext;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Scope;

/** Provides a {@link DistributedSync} or {@link SyncMap} for each injection point of those types. */
@Configuration(proxyBeanMethods = false)
@RegisterReflection(classes = CurrentInjection.class, memberCategories = MemberCategory.INVOKE_DECLARED_CONSTRUCTORS)
public class InjectionConfiguration {

    @Bean
    TopicCatalog syncTopicCatalog(ObjectProvider<Topic<?>> topics, ListableBeanFactory beans) {
        return new TopicCatalog(topics, beans);
    }

    @Bean(name = QualifiedHandles.FACTORY)
    InjectedHandles syncInjectedHandles(ActiveService active, TopicCatalog topics, AutowireCapableBeanFactory beans) {
        return new InjectedHandles(active.service(), topics, beans);
    }

    @Bean
    static QualifiedHandles syncQualifiedHandles() {
        return new QualifiedHandles();
    }

    /** An event loop cannot wait for the first load, so a bean with a view must exist before the first request. */
    @Bean
    static LazyInitializationExcludeFilter syncEagerViews(ApplicationContext context) {
        return (name, definition, type) -> {
            try {
                return context instanceof ReactiveWebApplicationContext
                        && Fields.of(type).stream()
                                .anyMatch(field -> field.getType() == DistributedSync.class
                                        || field.getType() == MapReplica.class);
            } catch (LinkageError absentLibrary) {
                return false;
            }
        };
    }

    /**
     * Creates the handle for an unqualified injection point from its state type. The wildcard makes this bean match
     * only if no bean has the exact generic type. {@code @Fallback} gives precedence to a bean of the raw type. The
     * container closes the handle. Code that needs to close its own handle must obtain it from the service.
     */
    @Bean
    @Scope(ConfigurableBeanFactory.SCOPE_PROTOTYPE)
    @Fallback
    @Nullable
    DistributedSync<?> syncInjectedHandle(InjectedHandles handles) {
        return handles.handle(null);
    }

    /** Creates the map for an unqualified injection point, by the same rules as {@link #syncInjectedHandle}. */
    @Bean
    @Scope(ConfigurableBeanFactory.SCOPE_PROTOTYPE)
    @Fallback
    @Nullable
    SyncMap<?> syncInjectedMap(InjectedHandles handles) {
        return handles.map(null);
    }
}
