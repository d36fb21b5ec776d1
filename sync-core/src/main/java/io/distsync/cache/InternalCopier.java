package io.distsync.cache;

import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The part of a cache with {@link CacheOptions#copyValues()} that copies a value. Internal: this type serves the Spring
 * Boot starter, and may change in any release.
 */
public interface InternalCopier<V> {

    /** Returns an independent copy, or nothing if the value cannot be copied. */
    Optional<Copy<V>> copy(V value);

    /**
     * A copy of a value.
     *
     * @param current whether the original still has the state that was copied
     */
    record Copy<V>(V value, BooleanSupplier current) {}
}
