package io.distsync.event.internal.format;

import io.distsync.MapEntry;
import java.util.List;

/**
 * The entry with number 0, which proves that a trimmed stream exists. It is a chunk without events. In place of a previous
 * number, it records the size that the event store counts for the remains of the stream. Release 7b9415ca counts nothing.
 */
public final class TrimmedStream {

    private TrimmedStream() {}

    public static String key(String stream) {
        return Keys.chunk(stream, 0);
    }

    /** Estimates what a trim leaves: this entry, the last trimmed entry and the snapshot that replaces the events. */
    public static long remainingBytes(Origin origin) {
        long entries = 2L * IndexItem.sizeOfEntry(key(origin.stream()));
        return origin.marksAggregate()
                ? entries
                        + IndexItem.sizeOfEntry(Keys.snapshot(origin.stream()))
                        + origin.snapshotEntry().value().length
                : entries;
    }

    public static byte[] encode(String stream, long countedBytes) {
        return Chunk.encode(key(stream), null, List.of(new Run(stream, 0, countedBytes, List.of())));
    }

    public static long countedBytes(MapEntry<byte[]> entry) {
        return Chunk.of(entry).runs().get(0).previous();
    }
}
