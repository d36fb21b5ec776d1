package io.distsync.boot.autoconfigure.cloud;

import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import reactor.core.publisher.Flux;

/**
 * Supplies instances to Spring Cloud LoadBalancer from the local view. Delegates to a fallback supplier if the registry
 * has no available instance of the service.
 */
final class SyncInstanceListSupplier implements ServiceInstanceListSupplier {

    private final CloudInstances instances;
    private final ServiceInstanceListSupplier fallback;

    SyncInstanceListSupplier(CloudInstances instances, ServiceInstanceListSupplier fallback) {
        this.instances = instances;
        this.fallback = fallback;
    }

    @Override
    public String getServiceId() {
        return fallback.getServiceId();
    }

    @Override
    public Flux<List<ServiceInstance>> get() {
        return SyncReactiveDiscoveryClient.list(instances, getServiceId())
                .flux()
                .concatMap(all -> all.isEmpty() ? fallback.get() : Flux.just(all));
    }
}
