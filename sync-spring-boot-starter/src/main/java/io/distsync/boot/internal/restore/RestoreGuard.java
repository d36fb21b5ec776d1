package io.distsync.boot.internal.restore;

import static java.util.Objects.requireNonNull;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backup.SyncBackups;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.internal.ConnectionWait;
import io.distsync.boot.internal.StoreOrigin;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Keeps the application away from a store with an unfinished restore. The start fails if the store responds in time. Otherwise, the
 * application starts, and its calls fail until the restore is complete.
 */
public final class RestoreGuard implements SmartInitializingSingleton, AutoCloseable {

    private static final Duration MAX_WAIT = Duration.ofSeconds(30);
    private static final Duration MAX_IDLE_WAIT = Duration.ofSeconds(1);

    private final RestoreTrigger trigger;
    private final ConfigurableListableBeanFactory beans;
    private volatile @Nullable RestoreCheck check;

    RestoreGuard(RestoreTrigger trigger, ConfigurableListableBeanFactory beans) {
        this.trigger = trigger;
        this.beans = beans;
    }

    /** Returns the backend for the service. Unless a restore is due, this method does not access the store. */
    public SyncBackend guard(SyncBackend backend) {
        trigger.restoreOnce(backend);
        // No restore reaches a backend without these operations, and a store of objects does not outlive its restore.
        if (backend.admin().isEmpty() || !backend.info().serializes()) {
            return backend;
        }
        RestoreCheck created = new RestoreCheck(
                SyncBackups.of(backend)::restoreStateAsync, Scheduler.threaded("distsync-restore-check"));
        check = created;
        return new CheckedBackend(backend, created);
    }

    /** Runs after the mode has connected its backend, which may have to follow the application's migrations. */
    @Override
    public void afterSingletonsInstantiated() {
        BeanFactory parent = beans.getParentBeanFactory();
        if (parent != null && parent.containsBean(StoreOrigin.ACTIVE_SERVICE)) {
            return;
        }
        SyncService service = beans.getBean(ActiveService.class).service();
        if (StoreOrigin.of(beans) == StoreOrigin.SERVICE_BEAN) {
            watchOwnService(service);
        }
        RestoreCheck current = check;
        if (current != null) {
            awaitFirstResult(current);
        }
    }

    /** The starter cannot hold back the calls of the application's own service, so it closes that service. */
    private void watchOwnService(SyncService service) {
        SyncBackend backend = service.backend();
        if (backend != null && guard(backend) instanceof CheckedBackend) { // A mock has no backend.
            closeIfRefused(service, requireNonNull(check));
        }
    }

    private static void closeIfRefused(SyncService service, RestoreCheck check) {
        check.enqueueForRetry(() -> {
            if (check.refusedSince() != null) {
                service.close();
            } else if (!check.hasPassed()) {
                closeIfRefused(service, check);
            }
        });
    }

    private void awaitFirstResult(RestoreCheck current) {
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        current.enqueue(turn);
        if (!beans.containsBean(StoreOrigin.UNREACHABLE_BEAN)) {
            ConnectionWait.inThisJvm(MAX_WAIT).awaitWhileIdle(turn, MAX_IDLE_WAIT);
        }
        if (current.refusedSince() != null) {
            throw RestoreFailures.unfinished();
        }
    }

    @Override
    public void close() {
        RestoreCheck current = check;
        if (current != null) {
            current.close();
        }
    }
}
