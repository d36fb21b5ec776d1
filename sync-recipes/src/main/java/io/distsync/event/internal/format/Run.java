package io.distsync.event.internal.format;

import java.util.List;

/**
 * Consecutive events of one stream within a {@link Chunk}.
 *
 * @param first the number of the first event
 * @param previous the number in the key of the stream's previous entry, 0 if there is none, or {@link #CONTINUED}
 */
public record Run(String stream, long first, long previous, List<byte[]> events) {

    /** Marks a run that adds no entry to its stream, because the stream already has a {@link CohortPointer}. */
    public static final long CONTINUED = -1;

    public long last() {
        return first + events.size() - 1;
    }

    public boolean startsEntry() {
        return previous != CONTINUED;
    }
}
