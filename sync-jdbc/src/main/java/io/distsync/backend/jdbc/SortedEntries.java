package io.distsync.backend.jdbc;

import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Merges the entries of an event store from several sources, and selects among them. No key equals the prefix of a range. */
record SortedEntries(NavigableMap<String, Entry> entries) {

    SortedEntries() {
        this(new TreeMap<>());
    }

    SortedEntries addAll(List<Entry> added) {
        added.forEach(entry -> entries.put(entry.key(), entry));
        return this;
    }

    Page page(Version head, Selection selection) {
        List<Entry> selected = select(selection);
        return selection instanceof Selection.Range range && selected.size() > range.limit()
                ? new Page(head, selected.subList(0, range.limit()), true)
                : new Page(head, selected, false);
    }

    /** A range selects one more entry than its limit. */
    List<Entry> select(Selection selection) {
        if (selection instanceof Selection.Keys keys) {
            return keys.keys().stream()
                    .map(entries::get)
                    .filter(Objects::nonNull)
                    .toList();
        }
        Selection.Range range = (Selection.Range) selection;
        boolean ascending = range.order() == Selection.Order.ASCENDING;
        UnaryOperator<String> next = ascending ? entries::higherKey : entries::lowerKey;
        String key = next.apply(
                Objects.requireNonNullElse(range.after(), range.prefix() + (ascending ? "" : Character.MAX_VALUE)));
        List<Entry> selected = new ArrayList<>();
        for (;
                key != null && key.startsWith(range.prefix()) && selected.size() <= range.limit();
                key = next.apply(key)) {
            selected.add(entries.get(key));
        }
        return selected;
    }
}
