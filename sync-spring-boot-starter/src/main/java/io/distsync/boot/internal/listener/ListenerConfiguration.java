package io.distsync.boot.internal.listener;

import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncListenerRegistry;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.internal.annotation.AnnotationPostProcessor;
import io.distsync.boot.internal.annotation.AnnotationSupport;
import io.distsync.boot.internal.injection.TopicCatalog;
import io.distsync.boot.internal.method.AnnotationCheck;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.HierarchicalBeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;

/** Configures {@link SyncListener} methods, unless the application defines a {@link SyncListenerRegistry}. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnMissingBean(value = SyncListenerRegistry.class, ignored = ListenerRegistry.class)
@Import(AnnotationPostProcessor.class)
public class ListenerConfiguration {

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
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static UncalledListeners syncUncalledListeners() {
        return new UncalledListeners();
    }

    @Bean
    @Lazy
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static AnnotationSupport syncListenerSupport(UncalledListeners uncalled) {
        return new ListenerAdvice(uncalled);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    @Lazy
    static AnnotationCheck<SyncListener> syncListenerCheck(BeanFactory beans) {
        return new ListenerCheck(beans);
    }

    @Bean
    ListenerScanner syncListenerScanner(
            ConfigurableListableBeanFactory beans,
            TopicCatalog topics,
            ListenerLifecycle lifecycle,
            UncalledListeners uncalled) {
        return new ListenerScanner(beans, topics, lifecycle.listeners(), uncalled);
    }
}
