package io.distsync.event;

import io.distsync.MapPage;
import io.distsync.backend.Selection;
import io.distsync.version.Version;

/**
 * The last chunk of a stream. It is still the last chunk if it has this version and no chunk starts at the next number.
 *
 * @param first the number in the key of the chunk
 * @param number the version of the stream
 * @param version the version of the entry
 */
record Tail(long first, long number, Version version) {

    /** The tail of a new stream. Number 0 is absent until the stream is trimmed. */
    static final Tail EMPTY = new Tail(0, 0, Version.ABSENT);

    static Selection selection(String stream) {
        return Selection.last(Keys.stream(stream), 1);
    }

    static Tail of(MapPage<byte[]> selected) {
        return selected.entries().isEmpty()
                ? EMPTY
                : Chunk.of(selected.entries().get(0)).tail();
    }
}
