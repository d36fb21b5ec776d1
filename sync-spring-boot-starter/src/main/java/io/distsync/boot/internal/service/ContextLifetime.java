package io.distsync.boot.internal.service;

import io.distsync.SyncService;
import io.distsync.backend.Selection;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.autoconfigure.SyncLifecycleProperties;
import io.distsync.boot.internal.BackgroundWork;
import io.distsync.boot.internal.Readiness;
import io.distsync.boot.internal.ShutdownTimes;
import io.distsync.internal.concurrent.ShutdownDeadline;
import io.distsync.internal.context.ListenerActivity;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.recipe.node.NodeEntry;
import io.distsync.time.TimeSource;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.SmartApplicationListener;

/**
 * Keeps the JVM alive for {@link BackgroundWork}, and puts the end of the context under one {@link ShutdownDeadline}. As a
 * post-processor, this bean is created before ordinary beans and destroyed after them, so both last until the backend has closed.
 */
final class ContextLifetime
        implements DestructionAwareBeanPostProcessor, SmartLifecycle, SmartApplicationListener, DisposableBean {

    /*
     * A failed refresh publishes no event. Its first sign is that the starting thread stops or destroys a bean, so this bean
     * counts as running in the first phase that stops. Any sign that the startup continues ends that deadline again.
     */

    private static final Logger log = LoggerFactory.getLogger(ContextLifetime.class);

    private final ApplicationContext context;
    private final CompletableFuture<Void> destroyed = new CompletableFuture<>();
    private volatile @Nullable Thread starting = Thread.currentThread();
    private volatile @Nullable Supplier<ShutdownDeadline> shutdown;
    private volatile @Nullable ShutdownDeadline deadline;

    /** The service of a started application that has not turned off {@code sync.lifecycle.keep-alive}. */
    private volatile @Nullable SyncService expectedToStay;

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
        continueStartup();
        if (event instanceof ContextRefreshedEvent) {
            prepareDeadline(context.getBean(ActiveService.class));
            context.getBean(Readiness.class).whenReadyOrTimedOut(this::onStarted);
            return;
        }
        starting = null; // Every other event follows the refresh.
        if (event instanceof ContextClosedEvent) {
            beginDeadline();
            reportEndOfMain();
        }
    }

    private void reportEndOfMain() {
        SyncService service = expectedToStay;
        if (service != null && hasListeners(service) && hasMainEnded()) {
            LogEvent.LISTENER_ENDED_WITH_MAIN
                    .on(log)
                    .log(
                            "The application exits because its main method has returned, and listeners do not keep the JVM alive."
                                    + " Set spring.main.keep-alive=true for a worker, or sync.lifecycle.keep-alive=false for a command"
                                    + " that should exit");
        }
    }

    private static boolean hasListeners(SyncService service) {
        return ListenerActivity.on(service.backend()).stream().anyMatch(ListenerActivity.Listener::isOpen);
    }

    /** The JVM calls this method after its last non-daemon thread has ended. A signal and {@code System.exit} call another one. */
    private static boolean hasMainEnded() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown")
                        && frame.getMethodName().equals("shutdown"));
    }

    private void onStarted() {
        starting = null;
        if (context.getBean(SyncLifecycleProperties.class).keepAlive()) {
            expectedToStay = context.getBean(ActiveService.class).service();
            var unused = BackgroundWork.whenDefinedIn(context).thenRun(this::keepAlive);
        }
    }

    private void keepAlive() {
        Thread thread = new Thread(destroyed::join, "distsync-keep-alive");
        thread.setDaemon(false);
        thread.start();
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        continueStartup();
        if (bean instanceof ActiveService active) {
            prepareDeadline(active);
        }
        return bean;
    }

    @Override
    public boolean requiresDestruction(Object bean) {
        return isRunning()
                && (bean instanceof AutoCloseable || bean instanceof DisposableBean || bean instanceof ActiveService);
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String beanName) {
        stop();
        if (ShutdownDeadline.isExitingWithoutStore() && bean instanceof DataSource pool) {
            shortenClose(pool);
        }
    }

    /** HikariCP replaces the connections that have timed out, and its close waits a login timeout for them, 30 seconds by default. */
    private static void shortenClose(DataSource pool) {
        try {
            pool.setLoginTimeout(1);
        } catch (SQLException | RuntimeException e) {
            log.debug("Failed to shorten the login timeout of a closing pool", e);
        }
    }

    @Override
    public void start() {}

    @Override
    public boolean isAutoStartup() {
        return false;
    }

    @Override
    public boolean isRunning() {
        return Thread.currentThread().equals(starting);
    }

    @Override
    public void stop() {
        if (isRunning()) {
            beginDeadline();
        }
    }

    private void continueStartup() {
        if (isRunning()) {
            endDeadline();
        }
    }

    /** Looks up the beans in advance, because a context that ends creates none. */
    private void prepareDeadline(ActiveService active) {
        Duration forWork = context.getBean(ShutdownTimes.class).forWork();
        shutdown = () -> ShutdownDeadline.begin(
                forWork, () -> active.service().backend().read(NodeEntry.TOPIC, Selection.none()), TimeSource.system());
    }

    private void beginDeadline() {
        if (shutdown != null && deadline == null) {
            deadline = shutdown.get();
        }
    }

    private void endDeadline() {
        if (deadline != null) {
            deadline.abandoned()
                    .forEach(awaited -> LogEvent.SHUTDOWN_CUT_SHORT
                            .on(log)
                            .log(
                                    "The shutdown no longer waits for {}. The remaining leases of this node expire",
                                    awaited));
            deadline.close();
            deadline = null;
        }
    }

    @Override
    public void destroy() {
        starting = null;
        endDeadline();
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
