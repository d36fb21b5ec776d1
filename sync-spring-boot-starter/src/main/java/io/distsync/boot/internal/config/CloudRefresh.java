package io.distsync.boot.internal.config;

import io.distsync.backend.Subscription;
import io.distsync.boot.internal.config.importing.LiveEnvironment;
import io.distsync.boot.internal.config.importing.SyncConfigProperties;
import io.distsync.boot.internal.config.validation.PropertiesBinder;
import io.distsync.config.ConfigSnapshot;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;

/** Publishes Spring Cloud's {@link EnvironmentChangeEvent} for each change, and optionally refreshes its scope. */
final class CloudRefresh implements SmartLifecycle {

    /*
     * Threads. One listener of the configuration publishes the events and owns `published`. The scheduler's thread only
     * refreshes the scope, so a slow bean delays nothing but the next refresh.
     */

    private final LiveEnvironment live;
    private final ApplicationContext context;
    private final SyncConfigProperties properties;
    private final AtomicBoolean refreshPending = new AtomicBoolean();
    private final Scheduler scheduler = Scheduler.threaded("distsync-config-refresh");
    private ConfigSnapshot published;
    private volatile @Nullable Subscription subscription;

    CloudRefresh(LiveEnvironment live, ApplicationContext context, SyncConfigProperties properties) {
        this.live = live;
        this.context = context;
        this.properties = properties;
        this.published = live.initial();
    }

    @Override
    public void start() {
        subscription = live.onBinding(this::publish);
    }

    private void publish(PropertiesBinder.Result result) {
        ConfigSnapshot snapshot = result.snapshot();
        Set<String> keys = new TreeSet<>();
        snapshot.documents()
                .forEach(document -> keys.addAll(document.changedKeys(published.document(document.profile()))));
        published = snapshot;
        if (keys.isEmpty()) {
            return;
        }
        try {
            if (properties.publishEvent()) {
                context.publishEvent(new CloudRefreshRebinder.StoredChange(context, keys, result.inputs()));
            }
        } finally {
            // Spring Cloud writes back the levels that it has read, and Jasypt the sources. Both may miss a later
            // change.
            live.restore();
            if (properties.refreshScope() && refreshPending.compareAndSet(false, true)) {
                long delayNanos = ThreadLocalRandom.current()
                        .nextLong(properties.refreshJitter().toNanos() + 1);
                scheduler.schedule(this::refreshScope, Duration.ofNanos(delayNanos));
            }
        }
    }

    private void refreshScope() {
        refreshPending.set(false);
        context.getBeanProvider(RefreshScope.class).ifAvailable(RefreshScope::refreshAll);
    }

    @Override
    public void stop() {
        Subscription running = subscription;
        subscription = null;
        if (running != null) {
            running.close();
        }
    }

    /** A listener of the event may block. The container's shutdown timeout limits only an asynchronous stop. */
    @Override
    public void stop(Runnable callback) {
        scheduler.schedule(
                () -> {
                    stop();
                    callback.run();
                },
                Duration.ZERO);
    }

    @Override
    public boolean isRunning() {
        return subscription != null;
    }

    void close() {
        scheduler.close();
    }
}
