package io.distsync.internal.write;

import io.distsync.backend.Payload;
import io.distsync.internal.context.CachedEntry;
import org.jspecify.annotations.Nullable;

/** The state of one entry within a {@link Draft}: the assumed stored state, overlaid with the draft's latest write. */
final class DraftEntry {

    static final int NOT_WRITTEN = -1;

    final String key;

    /** The stored state that the commit checks, or {@code null} if no operation depends on the stored state. */
    @Nullable
    CachedEntry assumed;

    /** The index of the draft's latest mutation of this entry. */
    int mutationIndex = NOT_WRITTEN;

    private @Nullable Payload written;

    DraftEntry(String key) {
        this.key = key;
    }

    boolean isWritten() {
        return mutationIndex != NOT_WRITTEN;
    }

    /** Records a put, or a delete if the payload is {@code null}. */
    void write(int index, @Nullable Payload payload) {
        mutationIndex = index;
        written = payload;
    }

    /** Returns the current payload of a checked or written entry, or {@code null} if the entry is absent. */
    @Nullable
    Payload payload() {
        if (isWritten()) {
            return written;
        }
        return assumed == null ? null : assumed.payload();
    }
}
