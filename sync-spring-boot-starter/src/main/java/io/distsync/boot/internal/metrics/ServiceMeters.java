package io.distsync.boot.internal.metrics;

import io.distsync.registry.InstanceStatus;
import io.distsync.registry.ServiceView;
import io.distsync.registry.SyncRegistry;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.ObjectProvider;

/** Reports the number of instances in each service view, for at most {@code maxServices} services. */
public final class ServiceMeters {

    /** The prefix of registry topics. */
    private static final String PREFIX = "registry:";

    private final MeterRegistry meters;
    private final ObjectProvider<SyncRegistry> registries;
    private final int maxServices;
    private final Set<String> meteredTopics = ConcurrentHashMap.newKeySet();

    /**
     * @param registries resolved lazily by the gauges, because the registries depend on this object through the service
     */
    public ServiceMeters(MeterRegistry meters, ObjectProvider<SyncRegistry> registries, int maxServices) {
        this.meters = meters;
        this.registries = registries;
        this.maxServices = maxServices;
    }

    /** Registers the gauges of a service when this node first opens its topic. */
    void opened(String topic) {
        if (topic.startsWith(PREFIX) && !meteredTopics.contains(topic)) {
            register(topic);
        }
    }

    private synchronized void register(String topic) {
        if (meteredTopics.size() < maxServices && meteredTopics.add(topic)) {
            String service = topic.substring(PREFIX.length());
            for (InstanceStatus status : InstanceStatus.values()) {
                SyncMeter.REGISTRY_INSTANCES
                        .gauge(this, it -> it.countInstances(service, status))
                        .tags(Tags.of(SyncTag.SERVICE.of(service), SyncTag.INSTANCE_STATUS.of(status)))
                        .register(meters);
            }
        }
    }

    /** Returns NaN if this node has no loaded view of the service, for example because it only registers an instance. */
    private double countInstances(String service, InstanceStatus status) {
        return registries.stream()
                .map(registry -> registry.views().get(service))
                .filter(view -> view != null && view.isLoaded())
                .mapToDouble(view -> count(view, status))
                .findFirst()
                .orElse(Double.NaN);
    }

    private static long count(ServiceView view, InstanceStatus status) {
        return view.all().stream()
                .filter(instance -> instance.status() == status)
                .count();
    }
}
