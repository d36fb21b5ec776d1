package io.distsync.internal.recipe.cache;

import io.distsync.backend.PayloadFormat;

/** A format that guarantees exact values, so a cache adds no checks of its own. */
public interface CacheFormat<V> extends PayloadFormat<V> {

    /**
     * Encodes a value, and stops when it is certain to exceed the limit. The result may still be larger than the limit.
     *
     * @throws IllegalArgumentException if the value is too large, or if its decoded form would behave differently
     */
    byte[] encode(V value, int maxBytes);

    @Override
    default byte[] encode(V value) {
        return encode(value, Integer.MAX_VALUE);
    }

    @Override
    default boolean accepts(Object value) {
        return true;
    }

    /** Decodes bytes that this format has written or decoded before, so it need not check them again. */
    default V decodeAgain(byte[] bytes) {
        return decode(bytes);
    }
}
