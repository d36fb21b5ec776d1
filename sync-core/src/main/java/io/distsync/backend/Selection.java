package io.distsync.backend;

import io.distsync.version.Limits;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Specifies which entries a read returns. */
public sealed interface Selection {

    /** Selects the given keys in the given order. The result omits keys that do not exist. */
    record Keys(List<String> keys) implements Selection {
        private static final Keys NONE = new Keys(List.of());

        public Keys {
            keys = List.copyOf(keys);
            if (keys.size() > Limits.MAX_PAGE) {
                throw new IllegalArgumentException(
                        "at most " + Limits.MAX_PAGE + " keys can be read at once, but got " + keys.size());
            }
        }
    }

    /**
     * Selects keys by prefix, sorted by their UTF-16 code units.
     *
     * @param after the exclusive start key in the direction of {@code order}, or {@code null} to start with the first
     *     key in that direction
     * @param limit the maximum number of entries, from 1 to {@link Limits#MAX_PAGE}
     */
    record Range(String prefix, @Nullable String after, int limit, Order order) implements Selection {
        public Range {
            if (limit < 1 || limit > Limits.MAX_PAGE) {
                throw new IllegalArgumentException(
                        "limit of a page must be 1 to " + Limits.MAX_PAGE + ", but is " + limit);
            }
        }
    }

    /** The sort order of a range. */
    enum Order {
        ASCENDING,
        DESCENDING
    }

    /** Selects no entries. A read with this selection returns only the head of the topic. */
    static Selection none() {
        return Keys.NONE;
    }

    /** Selects the existing entries with these keys, in the given order. */
    static Selection keys(String... keys) {
        return new Keys(List.of(keys));
    }

    /** Selects the existing entries with these keys, in the order of the list. */
    static Selection keys(List<String> keys) {
        return new Keys(keys);
    }

    /** Selects the first entries with the prefix, in ascending order. */
    static Selection first(String prefix, int limit) {
        return new Range(prefix, null, limit, Order.ASCENDING);
    }

    /** Selects the last entries with the prefix, in descending order. */
    static Selection last(String prefix, int limit) {
        return new Range(prefix, null, limit, Order.DESCENDING);
    }
}
