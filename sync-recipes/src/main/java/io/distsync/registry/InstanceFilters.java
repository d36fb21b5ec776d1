package io.distsync.registry;

import java.util.Objects;
import java.util.function.Predicate;

/** Filters for {@link ServiceSnapshot#matching}. Combine them with {@link Predicate#and}. */
public final class InstanceFilters {

    private InstanceFilters() {}

    /** Matches instances that are {@link InstanceStatus#UP} and have a positive weight. */
    public static Predicate<ServiceInstance> available() {
        return instance -> instance.status() == InstanceStatus.UP && instance.weight() > 0;
    }

    /** Matches instances in the pool. */
    public static Predicate<ServiceInstance> pool(String pool) {
        Objects.requireNonNull(pool, "pool");
        return instance -> instance.pool().equals(pool);
    }

    /** Matches instances in the zone. */
    public static Predicate<ServiceInstance> zone(String zone) {
        Objects.requireNonNull(zone, "zone");
        return instance -> instance.zone().equals(zone);
    }

    /** Matches instances whose metadata maps the key to the value. */
    public static Predicate<ServiceInstance> metadata(String key, String value) {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(value, "value");
        return instance -> value.equals(instance.metadata().get(key));
    }
}
