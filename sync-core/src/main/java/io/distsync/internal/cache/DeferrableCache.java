package io.distsync.internal.cache;

import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The part of a cache with {@code CacheOptions.copyValues()} that copies a value. */
public interface DeferrableCache<V> {

    /** Returns an independent copy, or nothing if the value cannot be copied. */
    Optional<Copy<V>> copy(V value);

    /**
     * A copy of a value.
     *
     * @param current whether the original still has the state that was copied
     */
    record Copy<V>(V value, BooleanSupplier current) {}
}
