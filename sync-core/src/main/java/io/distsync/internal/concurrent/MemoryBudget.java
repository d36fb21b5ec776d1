package io.distsync.internal.concurrent;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The bytes that one node may hold for changes on their way to listeners: in buffers and in reads that are in flight. If a charge
 * exceeds the limit, the largest backlog loses its oldest items, so that a blocked listener does not displace the changes of others.
 * This class is thread-safe.
 */
public final class MemoryBudget {

    private static final long MIN_BYTES = 32L << 20;
    private static final long MAX_BYTES = 256L << 20;

    /** A buffer whose readers can get its items elsewhere. */
    interface Backlog {

        long bytes();

        /** Drops some of the oldest items and refunds their bytes. Returns false if it has none to drop. */
        boolean shrink();
    }

    private final AtomicLong used = new AtomicLong();
    private final AtomicLong viewBytes = new AtomicLong();
    private final AtomicLong delayedReads = new AtomicLong();
    private final Set<Backlog> backlogs = new LinkedHashSet<>();
    private volatile long limit =
            Math.max(MIN_BYTES, Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / 8));
    private volatile long viewLimit = Runtime.getRuntime().maxMemory() / 4 * 3;

    /** Creates a budget of an eighth of the heap, at least 32 MiB and at most 256 MiB. */
    public MemoryBudget() {}

    public long limit() {
        return limit;
    }

    /** Replaces the limit, so that a test can exceed it with few changes. */
    public void setLimit(long bytes) {
        limit = bytes;
    }

    /** Returns the size that the views of the node may take together. The entries of views do not count against the budget. */
    public long viewLimit() {
        return viewLimit;
    }

    /** Replaces the limit of the views, so that a test can exceed it with few entries. */
    public void setViewLimit(long bytes) {
        viewLimit = bytes;
    }

    /** Adds to the estimated size of all views, and returns the sum. */
    public long addViewBytes(long bytes) {
        return bytes == 0 ? viewBytes.get() : viewBytes.addAndGet(bytes);
    }

    public long used() {
        return used.get();
    }

    /**
     * Counts bytes until they are refunded. The caller must not hold the lock of a backlog.
     *
     * @return false if the limit is exceeded although the backlogs have made room
     */
    public boolean charge(long bytes) {
        used.addAndGet(bytes);
        while (used.get() > limit) {
            Backlog largest = largestBacklog();
            if (largest == null || !largest.shrink()) {
                return false;
            }
        }
        return true;
    }

    public void refund(long bytes) {
        used.addAndGet(-bytes);
    }

    /** Reports the reply to a read that had to wait for room behind other reads. */
    public void countDelayedRead() {
        delayedReads.incrementAndGet();
    }

    /** Returns a number that grows while the node works through a queue of reads. */
    public long delayedReads() {
        return delayedReads.get();
    }

    synchronized void add(Backlog backlog) {
        backlogs.add(backlog);
    }

    synchronized void remove(Backlog backlog) {
        backlogs.remove(backlog);
    }

    private synchronized @Nullable Backlog largestBacklog() {
        Backlog largest = null;
        long most = 0;
        for (Backlog backlog : backlogs) {
            long bytes = backlog.bytes();
            if (bytes > most) {
                largest = backlog;
                most = bytes;
            }
        }
        return largest;
    }
}
