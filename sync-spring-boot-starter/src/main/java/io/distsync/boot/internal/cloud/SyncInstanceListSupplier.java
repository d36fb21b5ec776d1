package io.distsync.boot.internal.cloud;

import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.reactive.SimpleReactiveDiscoveryClient;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.core.DelegatingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplierBuilder;
import org.springframework.cloud.loadbalancer.support.LoadBalancerEnvironmentPropertyUtils;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/**
 * Supplies instances to Spring Cloud LoadBalancer from the local view. Spring Cloud's own supplier comes first if another
 * library has a discovery client, and otherwise only if the registry has no available instance of the service.
 */
final class SyncInstanceListSupplier extends DelegatingServiceInstanceListSupplier {

    static final String ZONE_PREFERENCE = "zone-preference";
    static final String WEIGHTED = "weighted";

    private static final String BLOCKING = "blocking:";
    private static final Duration EMPTY_INTERVAL = Duration.ofSeconds(5);

    private final ServiceInstanceListSupplier registry;
    private final Flux<List<ServiceInstance>> lastResort;
    private final boolean hasOtherRegistry;
    private volatile @Nullable Long emptyAtNanos;

    private SyncInstanceListSupplier(
            ServiceInstanceListSupplier registry,
            ServiceInstanceListSupplier standard,
            Flux<List<ServiceInstance>> lastResort,
            boolean hasOtherRegistry) {
        super(standard);
        this.hasOtherRegistry = hasOtherRegistry;
        this.registry = registry;
        this.lastResort = lastResort;
    }

    /**
     * Returns a supplier that prefers the registry to the standard supplier.
     *
     * @param isReactive whether the standard supplier asks only reactive clients. Blocking clients are then asked last
     */
    static ServiceInstanceListSupplier before(
            ServiceInstanceListSupplier standard, boolean isReactive, ConfigurableApplicationContext context) {
        View view = new View(context.getBean(CloudInstances.class), standard.getServiceId());
        return new SyncInstanceListSupplier(
                build(ServiceInstanceListSupplier.builder().withBase(view), context),
                standard,
                isReactive
                        ? ofBlockingClient(context).get().subscribeOn(Schedulers.boundedElastic())
                        : Flux.just(List.of()),
                hasOtherRegistry(context, standard.getServiceId()));
    }

    /** Spring Cloud always has its simple clients, so they count only if they list the service. */
    private static boolean hasOtherRegistry(ConfigurableApplicationContext context, String service) {
        return context.getBeanProvider(DiscoveryClient.class).stream()
                        .anyMatch(client -> client instanceof SimpleDiscoveryClient
                                ? !client.getInstances(service).isEmpty()
                                : !(client instanceof SyncDiscoveryClient
                                        || client instanceof CompositeDiscoveryClient))
                || context.getBeanProvider(ReactiveDiscoveryClient.class).stream()
                        .anyMatch(client -> !(client instanceof SyncReactiveDiscoveryClient
                                || client instanceof ReactiveCompositeDiscoveryClient
                                || client instanceof SimpleReactiveDiscoveryClient));
    }

    static ServiceInstanceListSupplier ofBlockingClient(ConfigurableApplicationContext context) {
        ServiceInstanceListSupplierBuilder builder =
                ServiceInstanceListSupplier.builder().withBlockingDiscoveryClient();
        boolean hasCache =
                context.getBeanProvider(LoadBalancerCacheManager.class).getIfAvailable() != null;
        if (hasCache) { // Otherwise Spring Cloud would warn again.
            // The id is the key in the cache, which the supplier of the reactive clients shares.
            builder.with((same, delegate) -> new Renamed(delegate, BLOCKING + delegate.getServiceId()))
                    .withCaching()
                    .with((same, delegate) ->
                            new Renamed(delegate, delegate.getServiceId().substring(BLOCKING.length())));
        }
        return build(builder, context);
    }

    private static ServiceInstanceListSupplier build(
            ServiceInstanceListSupplierBuilder builder, ConfigurableApplicationContext context) {
        if (isConfigured(context.getEnvironment(), ZONE_PREFERENCE)) {
            builder.withZonePreference();
        } else if (isConfigured(context.getEnvironment(), WEIGHTED)) {
            builder.withWeighted();
        }
        return builder.build(context);
    }

    static boolean isConfigured(Environment environment, String configuration) {
        return LoadBalancerEnvironmentPropertyUtils.equalToForClientOrDefault(
                environment, "configurations", configuration);
    }

    @Override
    public Flux<List<ServiceInstance>> get() {
        return firstWithInstances(ServiceInstanceListSupplier::get);
    }

    @Override
    @SuppressWarnings("rawtypes") // Spring Cloud declares the parameter
    public Flux<List<ServiceInstance>> get(Request request) {
        return firstWithInstances(supplier -> supplier.get(request));
    }

    private Flux<List<ServiceInstance>> firstWithInstances(
            Function<ServiceInstanceListSupplier, Flux<List<ServiceInstance>>> read) {
        Flux<List<ServiceInstance>> own = Flux.defer(() -> read.apply(registry));
        Flux<List<ServiceInstance>> others = orElse(
                Flux.defer(() -> read.apply(delegate)).map(SyncInstanceListSupplier::unlessOfRegistry),
                lastResort.map(SyncInstanceListSupplier::unlessOfRegistry));
        return Flux.defer(() -> asksOthersFirst()
                ? orElse(
                        others.doOnNext(found -> emptyAtNanos = found.isEmpty()
                                ? Long.valueOf(TimeSource.system().nanos())
                                : null),
                        own)
                : orElse(own, others));
    }

    /** Spring Cloud caches no empty or failed answer, so only one call in each interval pays for the question. */
    private synchronized boolean asksOthersFirst() {
        Long last = emptyAtNanos;
        long now = TimeSource.system().nanos();
        if (last != null && now - last > EMPTY_INTERVAL.toNanos()) {
            emptyAtNanos = now;
            return true;
        }
        return hasOtherRegistry && last == null;
    }

    private static Flux<List<ServiceInstance>> orElse(
            Flux<List<ServiceInstance>> first, Flux<List<ServiceInstance>> second) {
        return first.concatMap(instances -> instances.isEmpty() ? second : Flux.just(instances));
    }

    /** The discovery clients include the registry, so their cache can hold an instance that has left it. */
    private static List<ServiceInstance> unlessOfRegistry(List<ServiceInstance> instances) {
        return !instances.isEmpty() && instances.get(0) instanceof CloudInstance ? List.of() : instances;
    }

    private record Renamed(ServiceInstanceListSupplier delegate, String getServiceId)
            implements ServiceInstanceListSupplier {

        @Override
        public Flux<List<ServiceInstance>> get() {
            return delegate.get();
        }
    }

    private record View(CloudInstances instances, String service) implements ServiceInstanceListSupplier {

        @Override
        public String getServiceId() {
            return service;
        }

        @Override
        public Flux<List<ServiceInstance>> get() {
            return SyncReactiveDiscoveryClient.list(instances, service).flux();
        }
    }
}
