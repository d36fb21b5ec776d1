package io.distsync.boot.autoconfigure.cloud;

import io.distsync.registry.ServiceInstance;
import io.distsync.registry.ServiceView;
import io.distsync.registry.SyncRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Provides the available instances of each service as Spring Cloud types. Caches each converted list until it changes.
 * Thread-safe.
 */
final class CloudInstances {

    private record CachedList(
            List<ServiceInstance> from, List<org.springframework.cloud.client.ServiceInstance> instances) {}

    private final SyncRegistry registry;
    private final Map<String, CachedList> cache = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Void>> initialLoads = new ConcurrentHashMap<>();

    CloudInstances(SyncRegistry registry) {
        this.registry = registry;
    }

    /**
     * Returns the instances in the local view, whose first read may wait. Returns an empty list if the registry rejects the
     * service name, so that another discovery client can resolve it.
     */
    List<org.springframework.cloud.client.ServiceInstance> current(String service) {
        ServiceView view = view(service);
        if (view == null) {
            return List.of();
        }
        List<ServiceInstance> available = view.available();
        CachedList last = cache.get(service);
        if (last == null || last.from() != available) {
            last = new CachedList(available, CloudInstance.all(available));
            cache.put(service, last);
        }
        return last.instances();
    }

    /**
     * Makes the view's first read on the executor, for callers that must not block. They share one future per service.
     *
     * @return the future, or {@code null} if no wait is needed
     */
    @Nullable
    CompletableFuture<Void> loading(String service, Executor blocking) {
        ServiceView view = view(service);
        if (view == null || view.isLoaded()) {
            return null;
        }
        CompletableFuture<Void> wait =
                initialLoads.computeIfAbsent(service, first -> CompletableFuture.runAsync(view::snapshot, blocking));
        return wait.isDone() ? null : wait;
    }

    private @Nullable ServiceView view(String service) {
        try {
            return registry.instances(service);
        } catch (IllegalArgumentException invalidName) {
            return null;
        }
    }

    /**
     * Returns the services that this application has registered, and the non-empty services that it has looked up. The
     * store has no index of all services.
     */
    List<String> services() {
        Stream<String> lookedUp = registry.views().values().stream()
                .filter(view -> view.isLoaded() && !view.all().isEmpty())
                .map(ServiceView::service);
        Stream<String> registered = registry.registrations().stream()
                .map(registration -> registration.instance().service());
        return Stream.concat(lookedUp, registered).distinct().sorted().toList();
    }
}
