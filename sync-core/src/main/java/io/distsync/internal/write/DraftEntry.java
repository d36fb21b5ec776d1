package io.distsync.internal.write;

import io.distsync.backend.LeaseRule;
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
    private boolean writtenMayHaveLease;

    DraftEntry(String key) {
        this.key = key;
    }

    boolean isWritten() {
        return mutationIndex != NOT_WRITTEN;
    }

    /** Records a put, or a delete if the payload is {@code null}. */
    void write(int index, @Nullable Payload payload, LeaseRule lease) {
        writtenMayHaveLease = lease instanceof LeaseRule.Keep ? mayHaveLease() : lease instanceof LeaseRule.Set;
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

    boolean mayHaveLease() {
        return isWritten() ? writtenMayHaveLease : assumed == null || assumed.mayHaveLease();
    }

    /** Returns whether a write with this rule may change the lease. A new lease always starts a new time to live. */
    boolean isLeaseChangedBy(LeaseRule lease) {
        return lease instanceof LeaseRule.Set || (lease instanceof LeaseRule.None && mayHaveLease());
    }
}
