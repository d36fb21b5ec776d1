package io.distsync.boot.autoconfigure;

import io.distsync.SyncService;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncListenerRegistry;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.HierarchicalBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configuration for {@link SyncListener} methods. Each context in a hierarchy scans its own beans. Backs off if
 * the application defines a {@link SyncListenerRegistry}.
 */
@AutoConfiguration(after = SyncAutoConfiguration.class)
@ConditionalOnBean({SyncService.class, TopicCatalog.class})
@ConditionalOnMissingBean(value = SyncListenerRegistry.class, ignored = ListenerRegistry.class)
public final class SyncListenerAutoConfiguration {

    @Bean
    ListenerLifecycle syncListenerLifecycle(ActiveService active, HierarchicalBeanFactory beans) {
        BeanFactory parent = beans.getParentBeanFactory();
        return new ListenerLifecycle(new ListenerRegistry(
                active.service(),
                parent == null
                        ? null
                        : parent.getBeanProvider(SyncListenerRegistry.class).getIfUnique()));
    }

    /** Exposes the registry as a separate bean, so that listeners still work if a test mocks it. */
    @Bean
    ListenerRegistry syncListenerRegistry(ListenerLifecycle lifecycle) {
        return lifecycle.listeners();
    }

    @Bean
    ListenerScanner syncListenerScanner(
            ConfigurableListableBeanFactory beans, TopicCatalog topics, ListenerLifecycle lifecycle) {
        return new ListenerScanner(beans, topics, lifecycle.listeners());
    }
}
