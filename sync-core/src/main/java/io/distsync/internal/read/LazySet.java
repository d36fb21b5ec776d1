package io.distsync.internal.read;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A thread-safe set that allocates its table only while it has elements. */
final class LazySet<E> {

    private @Nullable Set<E> elements;

    synchronized void add(E element) {
        Set<E> all = elements;
        if (all == null) {
            all = new HashSet<>(2);
            elements = all;
        }
        all.add(element);
    }

    synchronized void remove(Object element) {
        Set<E> all = elements;
        if (all != null && all.remove(element) && all.isEmpty()) {
            elements = null;
        }
    }

    synchronized List<E> list() {
        return elements == null ? List.of() : List.copyOf(elements);
    }
}
