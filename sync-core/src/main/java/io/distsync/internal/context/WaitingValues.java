package io.distsync.internal.context;

import io.distsync.internal.concurrent.MemoryBudget;
import io.distsync.time.TimeSource;
import java.time.Duration;

/**
 * Keeps the values of unfinished writes from filling the heap. It refuses a value only if they take much of the heap, and if the store
 * is too slow to take them within the timeout. Thread-safe.
 */
public final class WaitingValues {

    /** The views may take three quarters of the heap, so the limit is a quarter. A write may also hold the decoded value. */
    private static final int SHARE_OF_VIEW_LIMIT = 3;

    /** The measurement of the store's speed begins at this part of the limit. */
    private static final int SHARE_OF_BACKLOG = 8;

    /** Update functions may hold an eighth of the heap. */
    private static final int SHARE_OF_FUNCTIONS = 6;

    private final MemoryBudget budget;
    private final TimeSource time;
    private long bytes;
    private long runningBytes;
    private long backlogSince;
    private long writtenBytes;

    WaitingValues(MemoryBudget budget, TimeSource time) {
        this.budget = budget;
        this.time = time;
    }

    /** Counts an encoded value until {@link #remove}, or returns false. */
    public synchronized boolean tryAdd(long valueBytes, Duration timeout) {
        long limit = budget.viewLimit() / SHARE_OF_VIEW_LIMIT;
        long now = time.nanos();
        if (bytes <= limit / SHARE_OF_BACKLOG) {
            backlogSince = now;
            writtenBytes = 0;
        } else if (bytes > limit && (double) bytes * (now - backlogSince) > (double) writtenBytes * timeout.toNanos()) {
            return false;
        }
        bytes += valueBytes;
        return true;
    }

    public synchronized void remove(long valueBytes, boolean isWritten) {
        bytes -= valueBytes;
        writtenBytes += isWritten ? valueBytes : 0;
    }

    /** Counts the values of an update function until {@link #removeRunning}, or returns false. */
    public synchronized boolean tryAddRunning(long valueBytes, boolean mayExceedLimit) {
        if (!mayExceedLimit && runningBytes + valueBytes > budget.viewLimit() / SHARE_OF_FUNCTIONS) {
            return false;
        }
        runningBytes += valueBytes;
        return true;
    }

    public synchronized void removeRunning(long valueBytes) {
        runningBytes -= valueBytes;
    }
}
