package io.distsync.boot.autoconfigure.cloud;

import io.distsync.FeedStatus;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.ServiceView;
import io.distsync.registry.SyncRegistry;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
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
    private final Duration loadTimeout;
    private final Map<String, CachedList> cache = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Void>> initialLoads = new ConcurrentHashMap<>();

    /** @param loadTimeout how long callers wait for the initial load of a service */
    CloudInstances(SyncRegistry registry, Duration loadTimeout) {
        this.registry = registry;
        this.loadTimeout = loadTimeout;
    }

    /**
     * Returns the instances in the local view without waiting. Returns an empty list if the registry rejects the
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
     * Returns a future that completes when the initial load finishes or times out. Callers share one future per
     * service, so the timeout elapses only once. Otherwise, an outage would delay every lookup, even for services of
     * other discovery clients.
     *
     * @return the future, or {@code null} if no wait is needed
     */
    @Nullable
    CompletableFuture<Void> loading(String service) {
        ServiceView view = view(service);
        if (view == null || isLoaded(view)) {
            return null;
        }
        CompletableFuture<Void> wait = initialLoads.computeIfAbsent(
                service,
                first -> view.whenCurrent()
                        .orTimeout(loadTimeout.toNanos(), TimeUnit.NANOSECONDS)
                        .handle((current, failure) -> null));
        return wait.isDone() ? null : wait;
    }

    /** Returns whether the view has been loaded at least once. It may be stale. */
    private static boolean isLoaded(ServiceView view) {
        return !view.snapshot().version().equals(Version.ABSENT) || view.status() instanceof FeedStatus.Current;
    }

    private @Nullable ServiceView view(String service) {
        try {
            return registry.instances(service);
        } catch (IllegalArgumentException invalidName) {
            return null;
        }
    }

    /** Waits for the initial load and returns the instances. */
    List<org.springframework.cloud.client.ServiceInstance> await(String service) {
        CompletableFuture<Void> loading = loading(service);
        if (loading != null) {
            try {
                Void unused = loading.get();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (ExecutionException e) {
                throw new IllegalStateException("unexpected failure while waiting for service instances", e);
            }
        }
        return current(service);
    }

    /**
     * Returns the services that this application has registered, and the non-empty services that it has looked up. The
     * store has no index of all services.
     */
    List<String> services() {
        Stream<String> lookedUp = registry.views().values().stream()
                .filter(view -> !view.all().isEmpty())
                .map(ServiceView::service);
        Stream<String> registered = registry.registrations().stream()
                .map(registration -> registration.instance().service());
        return Stream.concat(lookedUp, registered).distinct().sorted().toList();
    }
}
