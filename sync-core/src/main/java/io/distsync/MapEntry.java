package io.distsync;

import org.jspecify.annotations.Nullable;

/**
 * A stored entry of a map.
 *
 * @param leaseId the id of the entry's lease, or {@code null} if it has no lease. Always {@code null} in a replica,
 *     because changes do not carry leases
 */
public record MapEntry<V>(
        String key, Versioned<V> versioned, @Nullable String leaseId) {

    /** Returns the value without its version. */
    public V value() {
        return versioned.value();
    }
}
