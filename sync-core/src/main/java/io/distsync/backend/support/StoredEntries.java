package io.distsync.backend.support;

import io.distsync.backend.Payload;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a topic, ordered by key. Most topics only ever have one entry, which needs no map. Not thread-safe.
 */
final class StoredEntries implements MutationRules.Payloads {

    /** The only entry or, once the map exists, the most recently used entry. */
    private @Nullable StoredEntry recent;

    /** Created for the second entry or the first range read. */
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

    @Override
    public @Nullable Payload payload(String key) {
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

    /** Returns all entries in key order, without creating the map. */
    Collection<StoredEntry> values() {
        if (map != null) {
            return map.values();
        }
        return recent == null ? List.of() : List.of(recent);
    }

    /** Returns the live map of all entries. */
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
