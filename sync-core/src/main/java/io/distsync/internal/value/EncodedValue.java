package io.distsync.internal.value;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Stands in for a mutable value in a store that holds objects. Unlike the bytes of a payload, it has no size limit. */
@SuppressWarnings("ArrayRecordComponent") // the bytes are never modified
public record EncodedValue(byte[] bytes) {

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof EncodedValue that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }
}
