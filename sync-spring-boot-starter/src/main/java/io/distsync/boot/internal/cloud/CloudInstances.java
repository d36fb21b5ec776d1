package io.distsync.boot.internal.cloud;

import io.distsync.error.SyncException;
import io.distsync.internal.concurrent.EventLoops;
import io.distsync.internal.context.FirstLoad;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.ServiceView;
import io.distsync.registry.SyncRegistry;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the available instances of each service as Spring Cloud types. Caches each converted list until it changes.
 * Thread-safe.
 */
public final class CloudInstances {

    private record CachedList(
            List<ServiceInstance> from, List<org.springframework.cloud.client.ServiceInstance> instances) {}

    private static final Logger log = LoggerFactory.getLogger(CloudInstances.class);
    private static final Duration MAX_AGE = Duration.ofSeconds(30);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private final SyncRegistry registry;
    private final Map<String, CachedList> cache = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Void>> initialLoads = new ConcurrentHashMap<>();
    private final TimeSource time;
    private final BooleanSupplier isStoreReachable;
    private volatile List<String> stored = List.of();
    private @Nullable Long listedAtNanos;

    public CloudInstances(SyncRegistry registry, TimeSource time, BooleanSupplier isStoreReachable) {
        this.registry = registry;
        this.time = time;
        this.isStoreReachable = isStoreReachable;
    }

    /**
     * Returns the instances in the local view, whose first read may wait. Returns an empty list if the view cannot load, or if
     * the registry rejects the service name, so that another discovery client can resolve it.
     */
    List<org.springframework.cloud.client.ServiceInstance> current(String service) {
        ServiceView view = view(service);
        if (view == null) {
            return List.of();
        }
        List<ServiceInstance> available = FirstLoad.readOrElse(view::available, List::of);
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
        CompletableFuture<Void> wait = initialLoads.computeIfAbsent(
                service, first -> CompletableFuture.runAsync(() -> current(service), blocking));
        return wait.isDone() ? null : wait;
    }

    private @Nullable ServiceView view(String service) {
        try {
            return registry.instances(service);
        } catch (IllegalArgumentException invalidName) {
            return null;
        }
    }

    /** Returns the services of the store and those that this node knows. Blocks if the list of the store is outdated. */
    List<String> services() {
        Stream<String> lookedUp = registry.views().values().stream()
                .filter(view -> view.isLoaded() && !view.all().isEmpty())
                .map(ServiceView::service);
        Stream<String> registered = registry.registrations().stream()
                .map(registration -> registration.instance().service());
        return Stream.of(lookedUp, registered, storedServices().stream())
                .flatMap(names -> names)
                .distinct()
                .sorted()
                .toList();
    }

    /** Keeps the last list during an outage, because Spring Cloud's health indicator asks for it. */
    private List<String> storedServices() {
        if (!EventLoops.mayBlock()) {
            return stored;
        }
        synchronized (this) {
            long now = time.nanos();
            if ((listedAtNanos == null || now - listedAtNanos >= MAX_AGE.toNanos())
                    && isStoreReachable.getAsBoolean()) {
                try {
                    stored = registry.fetchServices();
                    listedAtNanos = now;
                } catch (SyncException e) {
                    listedAtNanos = time.nanos() - MAX_AGE.minus(RETRY_DELAY).toNanos();
                    log.debug("Failed to list the services", e);
                }
            }
            return stored;
        }
    }
}
