package io.distsync.boot.internal.event;

import io.distsync.boot.internal.Readiness;
import io.distsync.event.EventHandler;
import io.distsync.event.EventProcessing;
import io.distsync.event.EventStore;
import java.util.concurrent.CompletableFuture;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Fixes "now" for the {@link EventHandler} beans when their {@link EventStore} bean is created. A new handler then receives
 * the events that other beans append during the startup, in whichever order the container creates them.
 * Also holds back the new versions of projections until the application is ready, including those that a bean starts itself.
 */
public final class HandlerStartup implements BeanPostProcessor {

    private final ListableBeanFactory beans;

    public HandlerStartup(ListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof EventStore<?> && ConsumerBeans.declaresHandlers(beans)) {
            ProjectionLifecycle.processingOf(bean).ifPresent(EventProcessing::beginStartup);
        }
        ProjectionLifecycle.processingOf(bean).ifPresent(this::switchVersionsWhenReady);
        return bean;
    }

    private void switchVersionsWhenReady(EventProcessing processing) {
        beans.getBeanProvider(Readiness.class).ifAvailable(readiness -> {
            CompletableFuture<Void> ready = new CompletableFuture<>();
            readiness.whenReady(() -> ready.complete(null));
            processing.switchVersionsAfter(ready);
        });
    }
}
