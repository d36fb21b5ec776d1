package io.distsync.event.internal.read;

import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.SyncMap;
import io.distsync.backend.Selection;
import io.distsync.event.internal.format.Deletion;
import io.distsync.event.internal.format.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lists streams in the order of their keys. Each read skips the remaining entries of the last stream that it has seen. */
public record StreamNames(SyncMap<byte[]> map) {

    /** A read grows with the number of streams that the previous read has found, so a long stream costs few entries. */
    private static final int ENTRIES_PER_STREAM = 8;

    private static final int MAX_ENTRIES = 256;

    public List<String> list(@Nullable String after, int limit) {
        List<String> names = new ArrayList<>();
        String last = after;
        int entries = ENTRIES_PER_STREAM;
        MapPage<byte[]> page;
        do {
            String from = last == null ? null : Keys.endOfStream(last);
            page = map.read(new Selection.Range(Keys.STREAMS, from, entries, Selection.Order.ASCENDING));
            List<String> found = page.entries().stream()
                    .map(entry -> Keys.streamOf(entry.key()))
                    .distinct()
                    .toList();
            if (found.isEmpty()) {
                break;
            }
            names.addAll(withoutDeleted(found));
            last = found.get(found.size() - 1);
            entries = Math.min(ENTRIES_PER_STREAM * found.size(), MAX_ENTRIES);
        } while (page.more() && names.size() < limit);
        return List.copyOf(names.subList(0, Math.min(limit, names.size())));
    }

    private List<String> withoutDeleted(List<String> streams) {
        Set<String> deleted = map
                .read(Selection.keys(streams.stream().map(Keys::deletion).toList()))
                .entries()
                .stream()
                .filter(this::isStillDeleted)
                .map(MapEntry::key)
                .collect(Collectors.toSet());
        return streams.stream()
                .filter(stream -> !deleted.contains(Keys.deletion(stream)))
                .toList();
    }

    private boolean isStillDeleted(MapEntry<byte[]> mark) {
        String stream = mark.key().substring(Keys.DELETIONS.length());
        return new StreamReader(map, stream).version()
                <= Deletion.of(mark.key(), mark.versioned()).number();
    }
}
