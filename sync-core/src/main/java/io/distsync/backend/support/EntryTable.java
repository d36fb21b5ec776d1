package io.distsync.backend.support;

import io.distsync.backend.Payload;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a topic in the order of their keys. Most topics have one entry for ever: it is kept without a map, and
 * found without a search. Not thread-safe.
 */
final class EntryTable {

    /** The only entry, or with a map the one found last. */
    private @Nullable StoredEntry recent;

    /** All entries, as soon as there was a second one. */
    private @Nullable NavigableMap<String, StoredEntry> map;

    @Nullable
    StoredEntry get(String key) {
        StoredEntry last = recent;
        if (last != null && last.key.equals(key)) {
            return last;
        }
        StoredEntry found = map == null ? null : map.get(key);
        if (found != null) {
            recent = found;
        }
        return found;
    }

    @Nullable
    Payload payload(String key) {
        StoredEntry entry = get(key);
        return entry == null ? null : entry.payload();
    }

    void add(StoredEntry entry) {
        if (recent != null && map == null) {
            all();
        }
        recent = entry;
        if (map != null) {
            map.put(entry.key, entry);
        }
    }

    void remove(StoredEntry entry) {
        recent = null;
        if (map != null) {
            map.remove(entry.key);
        }
    }

    /** All entries as a map. */
    NavigableMap<String, StoredEntry> all() {
        NavigableMap<String, StoredEntry> all = map;
        if (all == null) {
            all = new TreeMap<>();
            if (recent != null) {
                all.put(recent.key, recent);
            }
            map = all;
        }
        return all;
    }
}
