package io.distsync.backend.support;

import io.distsync.backend.Selection;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/** Translates a {@link Selection.Range} for a store that sorts its keys by UTF-16 code units, like {@link String}. */
public final class KeyRange {

    private KeyRange() {}

    /** Returns a view of the values in the range, in the order of the range. The caller applies the limit. */
    public static <V> Collection<V> select(NavigableMap<String, V> map, Selection.Range range) {
        String prefix = range.prefix();
        String end = upperBound(prefix);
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

    /**
     * Returns the smallest string above all strings with the prefix, or {@code null} if there is none. The keys with the
     * prefix satisfy {@code prefix <= key < upperBound(prefix)}.
     */
    public static @Nullable String upperBound(String prefix) {
        for (int i = prefix.length() - 1; i >= 0; i--) {
            if (prefix.charAt(i) != Character.MAX_VALUE) {
                return prefix.substring(0, i) + (char) (prefix.charAt(i) + 1);
            }
        }
        return null;
    }
}
