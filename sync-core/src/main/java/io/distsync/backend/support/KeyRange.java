package io.distsync.backend.support;

import io.distsync.backend.Selection;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/** Applies the prefix, the start key and the order of a {@link Selection.Range} to a sorted map. */
final class KeyRange {

    private KeyRange() {}

    /** Returns a view of the values in the range, in the order of the range. The caller applies the limit. */
    static <V> Collection<V> select(NavigableMap<String, V> map, Selection.Range range) {
        String prefix = range.prefix();
        String end = successor(prefix);
        NavigableMap<String, V> matching =
                end == null ? map.tailMap(prefix, true) : map.subMap(prefix, true, end, false);
        boolean ascending = range.order() == Selection.Order.ASCENDING;
        NavigableMap<String, V> ordered = ascending ? matching : matching.descendingMap();
        String after = range.after();
        if (after == null) {
            return ordered.values();
        }
        if (after.startsWith(prefix)) {
            return ordered.tailMap(after, false).values();
        }
        boolean startsBeforePrefix = ascending ? after.compareTo(prefix) < 0 : after.compareTo(prefix) > 0;
        return startsBeforePrefix ? ordered.values() : List.of();
    }

    /** Returns the smallest string above all strings with the prefix, or {@code null} if there is none. */
    private static @Nullable String successor(String prefix) {
        for (int i = prefix.length() - 1; i >= 0; i--) {
            if (prefix.charAt(i) != Character.MAX_VALUE) {
                return prefix.substring(0, i) + (char) (prefix.charAt(i) + 1);
            }
        }
        return null;
    }
}
