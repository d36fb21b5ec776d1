package io.distsync.boot.internal.cloud;

import io.distsync.registry.ServiceInstance;
import java.net.URI;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Adapts a registry instance to Spring Cloud.
 *
 * @param metadata the instance metadata, plus weight, zone and pool under the keys that Spring Cloud LoadBalancer reads
 */
record CloudInstance(ServiceInstance instance, Map<String, String> metadata)
        implements org.springframework.cloud.client.ServiceInstance {

    private static final String WEIGHT = "weight";
    private static final String ZONE = "zone";
    private static final String POOL = "pool";

    static CloudInstance of(ServiceInstance instance) {
        Map<String, String> metadata = new LinkedHashMap<>(instance.metadata());
        if (instance.weight() != 1
                || !metadata.containsKey(WEIGHT)) { // An instance may state its weight only in its metadata.
            metadata.put(WEIGHT, String.valueOf(instance.weight()));
        }
        putText(metadata, ZONE, instance.zone());
        putText(metadata, POOL, instance.pool());
        return new CloudInstance(instance, Collections.unmodifiableMap(metadata));
    }

    /**
     * Applies Spring Cloud metadata, including weight, zone and pool, to an instance. This is the inverse of {@link
     * #of}.
     *
     * @throws IllegalArgumentException if the weight is not an integer or is out of range
     */
    static ServiceInstance withMetadata(ServiceInstance instance, Map<String, String> metadata) {
        Map<String, String> others = new LinkedHashMap<>(metadata);
        String weight = others.remove(WEIGHT);
        String zone = others.remove(ZONE);
        String pool = others.remove(POOL);
        return instance.withWeight(weight == null ? instance.weight() : parseWeight(weight))
                .withZone(zone == null ? "" : zone)
                .withPool(pool == null ? "" : pool)
                .withMetadata(others);
    }

    private static int parseWeight(String weight) {
        try {
            return Integer.parseInt(weight.trim());
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "the weight of an instance must be a whole number from 0 to " + ServiceInstance.MAX_WEIGHT
                            + ", but is '" + weight + "'",
                    e);
        }
    }

    private static void putText(Map<String, String> metadata, String key, String value) {
        if (!value.isEmpty()) {
            metadata.put(key, value);
        }
    }

    static List<org.springframework.cloud.client.ServiceInstance> all(List<ServiceInstance> instances) {
        return instances.stream()
                .<org.springframework.cloud.client.ServiceInstance>map(CloudInstance::of)
                .toList();
    }

    @Override
    public String getInstanceId() {
        return instance.id();
    }

    @Override
    public String getServiceId() {
        return instance.service();
    }

    /** Returns the host in URI syntax, with brackets around an IPv6 address. */
    @Override
    public String getHost() {
        String host = instance.host();
        return host.indexOf(':') < 0 || host.startsWith("[") ? host : "[" + host + "]";
    }

    @Override
    public int getPort() {
        return instance.port();
    }

    @Override
    public boolean isSecure() {
        return instance.secure();
    }

    @Override
    public URI getUri() {
        return org.springframework.cloud.client.ServiceInstance.createUri(this);
    }

    @Override
    public Map<String, String> getMetadata() {
        return metadata;
    }

    @Override
    public String getScheme() {
        return instance.secure() ? "https" : "http";
    }
}
