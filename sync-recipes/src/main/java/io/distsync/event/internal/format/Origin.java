package io.distsync.event.internal.format;

import io.distsync.MapEntry;
import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.backend.Selection;
import io.distsync.version.Version;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The two entries that determine where the replay of a stream starts: its snapshot entry and its {@link Deletion}. */
public record Origin(String stream, Versioned<byte[]> snapshotEntry, Deletion deletion) {

    private static final Versioned<byte[]> NO_ENTRY = new Versioned<>(new byte[0], Version.ABSENT, false);

    /** Returns the origin of a stream that has neither entry. */
    public static Origin none(String stream) {
        return new Origin(stream, NO_ENTRY, Deletion.NONE);
    }

    public static Origin read(SyncMap<byte[]> map, String stream) {
        return read(map, List.of(stream)).get(0);
    }

    /** Reads the origins at a single point in time, in the order of the streams. */
    public static List<Origin> read(SyncMap<byte[]> map, List<String> streams) {
        if (streams.isEmpty()) {
            return List.of();
        }
        List<String> keys = streams.stream()
                .flatMap(stream -> Stream.of(Keys.snapshot(stream), Keys.deletion(stream)))
                .toList();
        Map<String, Versioned<byte[]>> found = map.read(Selection.keys(keys)).entries().stream()
                .collect(Collectors.toMap(MapEntry::key, MapEntry::versioned));
        return streams.stream().map(stream -> of(stream, found)).toList();
    }

    private static Origin of(String stream, Map<String, Versioned<byte[]>> entries) {
        Versioned<byte[]> deletion = entries.get(Keys.deletion(stream));
        return new Origin(
                stream,
                entries.getOrDefault(Keys.snapshot(stream), NO_ENTRY),
                deletion == null ? Deletion.NONE : Deletion.of(Keys.deletion(stream), deletion));
    }

    /** Returns the snapshot, unless it is discarded, malformed or not newer than the deletion. */
    public @Nullable AggregateSnapshot snapshot() {
        AggregateSnapshot snapshot = AggregateSnapshot.of(Keys.snapshot(stream), snapshotEntry.value());
        return snapshot != null && snapshot.number() > deletion.number() ? snapshot : null;
    }

    public boolean holdsState() {
        return AggregateSnapshot.holdsState(snapshotEntry.value());
    }

    /** Returns whether the stream has a snapshot or a {@linkplain AggregateSnapshot#placeholder placeholder}. */
    public boolean marksAggregate() {
        return snapshotEntry.value().length > 0;
    }

    public boolean hasSameVersions(Origin other) {
        return snapshotEntry.version().equals(other.snapshotEntry.version()) && deletion.equals(other.deletion);
    }
}
