package io.distsync.boot.internal.cloud;

import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** A blocking discovery client backed by the registry. */
public final class SyncDiscoveryClient implements DiscoveryClient {

    private final CloudInstances instances;

    public SyncDiscoveryClient(CloudInstances instances) {
        this.instances = instances;
    }

    @Override
    public String description() {
        return "distsync";
    }

    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        return instances.current(serviceId);
    }

    @Override
    public List<String> getServices() {
        return instances.services();
    }

    /** Another registry wins while it has instances, because a migration adds them to this one at a time. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }
}
