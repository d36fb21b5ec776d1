package io.distsync.boot.autoconfigure.cloud;

import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import io.distsync.internal.message.Text;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the available instances of each service as Spring Cloud types. Caches each converted list until it changes.
 * Thread-safe.
 */
final class CloudInstances {

    private record CachedList(
            List<ServiceInstance> from, List<org.springframework.cloud.client.ServiceInstance> instances) {}

    private static final Logger log = LoggerFactory.getLogger(CloudInstances.class);

    private final LogLimiter logLimiter = new LogLimiter();
    private final SyncRegistry registry;
    private final Map<String, CachedList> cache = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Void>> initialLoads = new ConcurrentHashMap<>();

    CloudInstances(SyncRegistry registry) {
        this.registry = registry;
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
            available.forEach(this::checkMetadata);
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

    /** Warns once if Spring Cloud does not receive the weight, zone or pool that the metadata of an instance names. */
    void checkMetadata(ServiceInstance instance) {
        CloudInstance.replacedKey(instance)
                .filter(key -> logLimiter.isFirst(LogEvent.REGISTRY_METADATA_REPLACED))
                .ifPresent(key -> LogEvent.REGISTRY_METADATA_REPLACED
                        .on(log)
                        .log(
                                "Spring Cloud does not receive the metadata entry '{}' of an instance of '{}', because the instance's own {} replaces it. Set"
                                        + " sync.registry.{} in that service",
                                key,
                                Text.printable(instance.service()),
                                key,
                                key));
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
