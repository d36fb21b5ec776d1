package io.distsync.internal.collection;

import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Implements {@code equals} for a set whose {@code contains} refuses some objects. */
public final class SetEquality {

    private SetEquality() {}

    @SuppressWarnings("ReferenceEquality") // The test saves a pass.
    public static boolean areEqual(Set<?> view, @Nullable Object other) {
        try {
            return other == view
                    || (other instanceof Set<?> set
                            && set.size() == view.size()
                            && set.stream().allMatch(Objects::nonNull)
                            && view.containsAll(set));
        } catch (ClassCastException keyOfAnotherType) {
            return false;
        }
    }
}
