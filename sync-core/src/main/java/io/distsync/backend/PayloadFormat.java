package io.distsync.backend;

import io.distsync.error.NotAppliedException;
import io.distsync.error.UndecodableStateException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the values of one topic. Implementations must be thread-safe. */
public interface PayloadFormat<T> {

    /**
     * Encodes a value.
     *
     * @throws IllegalArgumentException if the value cannot be encoded
     */
    byte[] encode(T value);

    /**
     * Decodes a value. A mutable result must share nothing with the array or with other results.
     *
     * @throws UndecodableStateException if the bytes are not a valid value of this topic
     */
    T decode(byte[] bytes);

    /**
     * Returns whether {@link #encodeUpdate} currently uses the stored bytes. If not, the caller does not need to read
     * them.
     */
    default boolean dependsOnStored() {
        return false;
    }

    /**
     * Encodes a value that replaces a stored value. The result preserves stored data that this format does not know,
     * such as properties that a newer version of the type has added.
     *
     * @throws IllegalArgumentException if the value cannot be encoded
     * @throws NotAppliedException if the update would remove data that this format does not know
     */
    default byte[] encodeUpdate(T value, byte[] stored) {
        return encode(value);
    }

    /**
     * Decodes a value and takes missing properties from the initial value. A property is missing if it was added to the
     * type after the bytes were written.
     *
     * @param initial supplies the initial value, or {@code null} if there is none
     * @throws UndecodableStateException if the bytes are not a valid value of this topic
     */
    default T decode(byte[] bytes, Supplier<? extends @Nullable T> initial) {
        return decode(bytes);
    }

    /**
     * Returns whether the object is already a value of this topic, so that it can be used without encoding and
     * decoding.
     */
    boolean accepts(Object value);
}
