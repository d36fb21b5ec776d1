package io.distsync.boot.internal.cloud;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A reactive discovery client backed by the registry. */
final class SyncReactiveDiscoveryClient implements ReactiveDiscoveryClient {

    private final CloudInstances instances;

    SyncReactiveDiscoveryClient(CloudInstances instances) {
        this.instances = instances;
    }

    /** Emits the instance list after the initial load finishes or times out. */
    static Mono<List<ServiceInstance>> list(CloudInstances instances, String serviceId) {
        return Mono.defer(() -> {
            CompletableFuture<Void> loading = instances.loading(
                    serviceId, task -> Schedulers.boundedElastic().schedule(task));
            // The future is shared; never cancel it.
            Mono<Void> loaded = loading == null ? Mono.empty() : Mono.fromFuture(loading, true);
            return loaded.then(Mono.fromSupplier(() -> instances.current(serviceId)));
        });
    }

    @Override
    public String description() {
        return "distsync";
    }

    @Override
    public Flux<ServiceInstance> getInstances(String serviceId) {
        return list(instances, serviceId).flatMapIterable(all -> all);
    }

    @Override
    public Flux<String> getServices() {
        return Flux.defer(() -> Flux.fromIterable(instances.services())).subscribeOn(Schedulers.boundedElastic());
    }

    /** Another registry wins while it has instances, because a migration adds them to this one at a time. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }
}
