package io.distsync.cache;

import io.distsync.cache.CacheLookup.Hit;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The result of a fill.
 *
 * @param current the value that the cache now has, or {@code null} if it has none or the store did not confirm it
 */
record Filled<V>(
        boolean accepted,
        @Nullable Hit<V> current,
        @Nullable Throwable failure) {

    boolean has(@Nullable V value) {
        return current != null && Objects.deepEquals(current.value(), value);
    }
}
