package io.distsync.registry;

import java.util.Objects;

/**
 * The stored value of an instance. Its key is the instance id.
 *
 * @param registration the lease id, which distinguishes registrations of the same instance id
 * @param leaseMillis how long the entry lives without a heartbeat
 */
record StoredInstance(String registration, long leaseMillis, ServiceInstance instance) {

    StoredInstance {
        Objects.requireNonNull(registration, "registration");
        Objects.requireNonNull(instance, "instance");
    }
}
