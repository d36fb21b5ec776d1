package io.distsync.boot.autoconfigure;

import io.distsync.SyncService;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;

/**
 * Holds the service that the starter's own beans use, such as handles, listeners and locks. This is normally the
 * application's {@link SyncService} bean. If a test replaces that bean with a mock, this holder keeps the real service,
 * so the starter's beans still work.
 */
public final class ActiveService {

    private final SyncService service;

    ActiveService(SyncService service) {
        this.service = service;
    }

    /**
     * Wraps an externally defined service. Reuses the parent context's holder if the parent has the same service bean.
     */
    static ActiveService external(SyncService service, @Nullable BeanFactory parent) {
        if (parent != null && parent.getBeanProvider(SyncService.class).getIfUnique() == service) {
            return parent.getBeanProvider(ActiveService.class).getIfAvailable(() -> new ActiveService(service));
        }
        return new ActiveService(service);
    }

    /**
     * Returns the active service, or the given service if {@link SyncAutoConfiguration} is not in use.
     *
     * @param service the application's service bean
     */
    public static SyncService of(ObjectProvider<ActiveService> active, SyncService service) {
        ActiveService holder = active.getIfUnique();
        return holder == null ? service : holder.service();
    }

    /** Returns the service that the starter's beans use. */
    public SyncService service() {
        return service;
    }

    void closeService() {
        service.close();
    }
}
