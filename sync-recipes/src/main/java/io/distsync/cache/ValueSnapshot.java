package io.distsync.cache;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state of a value at one moment. A cache that returns copies holds snapshots in place of values. */
sealed interface ValueSnapshot<V> {

    /** Tests each class, because a failing test for an interface would take as long as the rest of a hit. */
    static boolean isSnapshot(@Nullable Object held) {
        return held instanceof Encoded || held instanceof Shallow || held instanceof Local || held instanceof Absent;
    }

    /** A private collection of elements that the callers share. Cloning it is much faster than decoding it. */
    record Shallow<V>(V collection) implements ValueSnapshot<V> {

        private static final Set<Class<?>> TYPES =
                Set.of(ArrayList.class, HashSet.class, LinkedHashSet.class, HashMap.class, LinkedHashMap.class);

        static boolean canClone(Object value) {
            return TYPES.contains(value.getClass());
        }

        @SuppressWarnings("unchecked") // a clone has the class of its original
        static <V> V cloneOf(V collection) {
            if (collection instanceof ArrayList<?> list) {
                return (V) list.clone();
            }
            return (V) (collection instanceof HashSet<?> set ? set.clone() : ((HashMap<?, ?>) collection).clone());
        }
    }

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
