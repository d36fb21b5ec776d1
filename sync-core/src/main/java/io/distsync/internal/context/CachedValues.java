package io.distsync.internal.context;

import io.distsync.internal.concurrent.MemoryBudget;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Bounds the entries that the writes of a service keep for their next update, over all topics. Thread-safe. */
public final class CachedValues {

    /** A smaller cache belongs to the cost of its topic. */
    private static final int MIN_COUNTED_BYTES = 4 << 10;

    /** The views may take three quarters of the heap, so the limit is a sixteenth. */
    private static final int SHARE_OF_VIEW_LIMIT = 12;

    private final MemoryBudget budget;

    /** The shares that have grown least recently come first. */
    private final Set<Share> shares = new LinkedHashSet<>();

    private volatile long bytes;

    public CachedValues(MemoryBudget budget) {
        this.budget = budget;
    }

    /** Creates a share, which holds the callback weakly. It must make the cache call {@link Share#keeps} soon. */
    public Share newShare(Runnable onRevoked) {
        return new Share(onRevoked);
    }

    private synchronized List<Share> resize(Share share, long size) {
        List<Share> revoked = new ArrayList<>(0);
        long total = bytes + size - share.granted;
        share.granted = size;
        shares.remove(share);
        for (Iterator<Share> oldest = shares.iterator();
                oldest.hasNext() && total > budget.viewLimit() / SHARE_OF_VIEW_LIMIT;
                oldest.remove()) {
            Share other = oldest.next();
            total -= other.granted;
            other.granted = 0;
            other.isRevoked = true;
            revoked.add(other);
        }
        bytes = total;
        if (size > 0) {
            shares.add(share);
        }
        return revoked;
    }

    /** The room of one topic. One thread at a time uses it. */
    public final class Share {

        private final WeakReference<Runnable> onRevoked;
        private volatile long granted;
        private volatile boolean isRevoked;

        private Share(Runnable onRevoked) {
            this.onRevoked = new WeakReference<>(onRevoked);
        }

        /** Returns whether a cache of this size leaves a quarter of the room free, so that it displaces no other. */
        public boolean hasSpareRoom(long size) {
            return size <= granted
                    || bytes - granted + size + size / 4 <= budget.viewLimit() / SHARE_OF_VIEW_LIMIT / 4 * 3;
        }

        /** Makes room for a cache of this size. Returns {@code false} if the cache must drop its entries instead. */
        public boolean keeps(long size) {
            if (isRevoked) {
                isRevoked = false;
                return false;
            }
            long counted = size < MIN_COUNTED_BYTES ? 0 : size;
            if (counted > granted || counted < granted / 4) {
                for (Share other : resize(this, counted + counted / 4)) {
                    Optional.ofNullable(other.onRevoked.get()).ifPresent(Runnable::run);
                }
            }
            return true;
        }
    }
}
