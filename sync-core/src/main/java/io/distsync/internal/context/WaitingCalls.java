package io.distsync.internal.context;

import io.distsync.internal.concurrent.MemoryBudget;
import java.util.concurrent.atomic.AtomicLong;

/** Bounds the heap of the asynchronous calls of a service whose futures are incomplete. Thread-safe. */
public final class WaitingCalls {

    /** The operation, its future, its timer and its place in a queue. */
    public static final int CALL_BYTES = 560;

    /** The header of a key, with its check or mutation. */
    public static final int KEY_BYTES = 96;

    /** The views may take three quarters of the heap, so the limit is three eighths. */
    private static final int SHARE_OF_VIEW_LIMIT = 2;

    private final MemoryBudget budget;
    private final AtomicLong bytes = new AtomicLong();

    public WaitingCalls(MemoryBudget budget) {
        this.budget = budget;
    }

    public void add(int callBytes) {
        bytes.addAndGet(callBytes);
    }

    public boolean isFull() {
        return bytes.get() > limit();
    }

    private long limit() {
        return budget.viewLimit() / SHARE_OF_VIEW_LIMIT;
    }

    public String describeRefusal(String topic) {
        return "topic '" + topic + "': the asynchronous calls that wait on this node have reached their limit of "
                + (limit() >> 20) + " MiB of heap (overload); wait for earlier futures before you start more calls";
    }
}
