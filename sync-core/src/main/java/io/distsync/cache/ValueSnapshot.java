package io.distsync.cache;

import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state of a value at one moment. A cache that returns copies holds snapshots in place of values. */
sealed interface ValueSnapshot<V> {

    /** The value in the format of the cache, which the store can share. */
    @SuppressWarnings("ArrayRecordComponent") // the bytes are never modified
    record Encoded<V>(byte[] bytes) implements ValueSnapshot<V> {

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Encoded<?> that && Arrays.equals(bytes, that.bytes);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(bytes);
        }
    }

    /**
     * A value that only this node can copy.
     *
     * @param reason why the format has rejected the value
     */
    record Local<V>(Supplier<V> copies, String reason) implements ValueSnapshot<V> {}

    /** A value that cannot be copied, and is therefore not cached. */
    record Absent<V>() implements ValueSnapshot<V> {}
}
