package io.distsync.backup;

import io.distsync.admin.ResourceQuery;
import io.distsync.backend.Entry;
import io.distsync.internal.recipe.inventory.Cursors;
import io.distsync.internal.recipe.inventory.StoreAccess;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One page of the entries that a backup has for a topic, in the order of their keys. It does not change after its construction. */
final class SavedPage {

    private final NavigableMap<String, Item.Put> puts = new TreeMap<>();
    private long bytes;

    /** The first key of the next page. A file does not have its entries in order. */
    private @Nullable String end;

    SavedPage(BackupFile file, Manifest manifest, String topic, ResourceQuery query) throws IOException {
        String first = Cursors.unpack(query.cursor(), 1)[0];
        new SavedTopics(file, manifest, Set.of(topic), position -> {})
                .forEachBatch(
                        StoreAccess.PAGE_BYTES,
                        (saved, batch) -> batch.stream()
                                .filter(put ->
                                        first == null || put.entry().key().compareTo(first) >= 0)
                                .filter(put -> put.entry().key().contains(query.filter()))
                                .forEach(put -> add(put, query.limit())));
    }

    private void add(Item.Put put, int limit) {
        String key = put.entry().key();
        if ((end == null || key.compareTo(end) < 0) && puts.put(key, put) == null) {
            bytes += put.payloadBytes();
        }
        while (puts.size() > limit || (puts.size() > 1 && bytes > StoreAccess.PAGE_BYTES)) {
            end = puts.lastKey();
            bytes -= puts.pollLastEntry().getValue().payloadBytes();
        }
    }

    /** Omits the entries whose time to live has ended, as an import does. */
    List<Entry> entriesAt(long epochMillis) {
        return puts.values().stream()
                .filter(put -> put.expiry() == null || put.expiry().deadlineMillis() > epochMillis)
                .map(Item.Put::entry)
                .toList();
    }

    @Nullable
    String next() {
        return end == null ? null : Cursors.pack(end);
    }
}
