package io.distsync.registry;

import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.message.Ranges;
import java.util.Map;
import java.util.Objects;

/**
 * One running instance of a service. Immutable; the {@code with} methods return copies.
 *
 * @param service the name of the service
 * @param id an id that is unique within the service
 * @param host the host name or address
 * @param port the port, or 0 if the instance has none
 * @param secure whether the instance uses TLS
 * @param weight the share of calls relative to other instances; 0 for no calls
 * @param pool the group within the service, by which callers can filter; may be empty
 * @param zone the location, for callers that prefer a nearby instance; may be empty
 * @param metadata additional information for callers
 * @param status whether the instance accepts calls
 */
public record ServiceInstance(
        String service,
        String id,
        String host,
        int port,
        boolean secure,
        int weight,
        String pool,
        String zone,
        Map<String, String> metadata,
        InstanceStatus status) {

    /** The maximum weight of an instance. */
    public static final int MAX_WEIGHT = 1_000;

    private static final int DEFAULT_WEIGHT = 1;
    private static final int MAX_PORT = 65_535;

    public ServiceInstance {
        requireText("service", service);
        requireText("id", id);
        requireText("host", host);
        Ranges.check("the port of an instance", port, 0, MAX_PORT);
        Ranges.check("the weight of an instance", weight, 0, MAX_WEIGHT);
        Objects.requireNonNull(pool, "pool");
        Objects.requireNonNull(zone, "zone");
        Objects.requireNonNull(status, "status");
        metadata = Map.copyOf(metadata);
    }

    /** Creates an instance with status UP, a random id and a weight of 1. */
    public static ServiceInstance of(String service, String host, int port) {
        return new ServiceInstance(
                service,
                Randomness.uuid().toString(),
                host,
                port,
                false,
                DEFAULT_WEIGHT,
                "",
                "",
                Map.of(),
                InstanceStatus.UP);
    }

    /**
     * Returns a copy with the given id, which must be unique within the service.
     *
     * @throws IllegalArgumentException if the id is blank
     */
    public ServiceInstance withId(String value) {
        return new ServiceInstance(service, value, host, port, secure, weight, pool, zone, metadata, status);
    }

    /** Returns a copy that tells callers whether to use TLS. The default is {@code false}. */
    public ServiceInstance withSecure(boolean value) {
        return new ServiceInstance(service, id, host, port, value, weight, pool, zone, metadata, status);
    }

    /**
     * Returns a copy with the given weight.
     *
     * @throws IllegalArgumentException if the weight is not from 0 to {@link #MAX_WEIGHT}
     */
    public ServiceInstance withWeight(int value) {
        return new ServiceInstance(service, id, host, port, secure, value, pool, zone, metadata, status);
    }

    /** Returns a copy in the given pool, by which callers can filter. The default is the empty string. */
    public ServiceInstance withPool(String value) {
        return new ServiceInstance(service, id, host, port, secure, weight, value, zone, metadata, status);
    }

    /** Returns a copy in the given zone, which nearby callers can prefer. The default is the empty string. */
    public ServiceInstance withZone(String value) {
        return new ServiceInstance(service, id, host, port, secure, weight, pool, value, metadata, status);
    }

    /** Returns a copy whose whole metadata is replaced. Keys and values must not be null. */
    public ServiceInstance withMetadata(Map<String, String> value) {
        return new ServiceInstance(service, id, host, port, secure, weight, pool, zone, value, status);
    }

    /** Returns a copy with the given status. The default is {@link InstanceStatus#UP}. */
    public ServiceInstance withStatus(InstanceStatus value) {
        return new ServiceInstance(service, id, host, port, secure, weight, pool, zone, metadata, value);
    }

    private static void requireText(String property, String value) {
        if (value.isBlank()) {
            throw new IllegalArgumentException("the " + property + " of an instance must not be empty");
        }
    }
}
