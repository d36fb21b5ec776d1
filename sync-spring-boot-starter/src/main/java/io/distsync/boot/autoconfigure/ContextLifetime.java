package io.distsync.boot.autoconfigure;

import io.distsync.SyncService;
import io.distsync.backend.Selection;
import io.distsync.boot.internal.BackgroundWork;
import io.distsync.boot.internal.Readiness;
import io.distsync.boot.internal.ShutdownTimes;
import io.distsync.internal.concurrent.ShutdownDeadline;
import io.distsync.internal.node.NodeEntry;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.SmartApplicationListener;

/**
 * Keeps the JVM alive for {@link BackgroundWork}, and puts the closing of the context under one {@link ShutdownDeadline}. As a
 * post-processor, this bean is created before ordinary beans and destroyed after them, so both last until the backend has closed.
 */
final class ContextLifetime implements BeanPostProcessor, SmartApplicationListener, DisposableBean {

    private final ApplicationContext context;
    private final CompletableFuture<Void> destroyed = new CompletableFuture<>();
    private final AtomicBoolean mayKeepAlive = new AtomicBoolean();
    private volatile @Nullable Supplier<ShutdownDeadline> shutdown;
    private volatile @Nullable ShutdownDeadline deadline;

    ContextLifetime(ApplicationContext context) {
        this.context = context;
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return ApplicationContextEvent.class.isAssignableFrom(type)
                || AvailabilityChangeEvent.class.isAssignableFrom(type);
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (!context.equals(event.getSource())) {
            return;
        }
        if (event instanceof ContextRefreshedEvent && shutdown == null) {
            onRefresh();
        } else if (event instanceof ContextClosedEvent && shutdown != null && deadline == null) {
            deadline = shutdown.get();
        } else if (event instanceof AvailabilityChangeEvent<?> change
                && change.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
            keepAlive(); // A runner that outlasted the readiness timeout may have added work.
        }
    }

    private void onRefresh() {
        Duration forWork = context.getBean(ShutdownTimes.class).forWork();
        SyncService service = context.getBean(ActiveService.class).service();
        shutdown = () -> ShutdownDeadline.begin(
                forWork, () -> service.backend().read(NodeEntry.TOPIC, Selection.none()), TimeSource.system());
        mayKeepAlive.set(context.getBean(SyncLifecycleProperties.class).keepAlive());
        context.getBean(Readiness.class).whenReady(this::keepAlive);
    }

    private void keepAlive() {
        if (mayKeepAlive.get() && BackgroundWork.existsIn(context) && mayKeepAlive.getAndSet(false)) {
            Thread thread = new Thread(destroyed::join, "distsync-keep-alive");
            thread.setDaemon(false);
            thread.start();
        }
    }

    @Override
    public void destroy() {
        if (deadline != null) {
            deadline.close();
        }
        destroyed.complete(null);
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
