package io.distsync.internal.value;

import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Stands for a value inside a record whose accessor decodes it on demand. */
public record DeferredValue(Supplier<@Nullable Object> decoder) {

    /** Returns the value that the argument stands for, or else the argument. */
    public static @Nullable Object resolve(@Nullable Object value) {
        return value instanceof DeferredValue deferred ? deferred.decoder.get() : value;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DeferredValue && Objects.equals(decoder.get(), resolve(other));
    }

    @Override
    public int hashCode() {
        return Objects.hashCode(decoder.get());
    }

    @Override
    public String toString() {
        return String.valueOf(decoder.get());
    }
}
