package io.distsync.internal.write;

import io.distsync.internal.context.Holder;
import io.distsync.internal.context.Holders;
import org.jspecify.annotations.Nullable;

/** The blocking update of a {@link Holder}, with the time for which it has waited for a current entry. Only the combiner measures it. */
final class HolderCall {

    final Holder holder;
    final long grant;
    private @Nullable Long firstReadNanos;

    private HolderCall(Holder holder) {
        this.holder = holder;
        this.grant = holder.grant();
    }

    /** Returns {@code null} unless the current thread is a holder. */
    static @Nullable HolderCall ofCurrentThread(Holders holders) {
        Holder holder = holders.current();
        return holder == null ? null : new HolderCall(holder);
    }

    boolean hasWaited() {
        return firstReadNanos != null;
    }

    /** Starts the wait on first use. */
    long remainingWaitNanos() {
        if (firstReadNanos == null) {
            firstReadNanos = holder.nanos();
        }
        return holder.remainingNanos(firstReadNanos);
    }
}
