package io.distsync.cache;

import java.util.Optional;

/**
 * The part of a cache with {@link CacheOptions#copyValues()} that copies a value. Internal: this type serves the Spring
 * Boot starter, and may change in any release.
 */
public interface InternalCopier<V> {

    /** Returns an independent copy, or nothing if the value cannot be copied. */
    Optional<V> copy(V value);
}
