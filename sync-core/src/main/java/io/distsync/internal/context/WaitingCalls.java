package io.distsync.internal.context;

import io.distsync.error.DeadlineExceededException;
import io.distsync.internal.concurrent.MemoryBudget;
import io.distsync.version.Limits;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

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

    // The monitor guards these fields.
    private @Nullable DeadlineExceededException lastFailure;
    private int uses;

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

    /** Returns the failure of an unsent call. A backlog fails at once, so as many calls as in a batch share a stack trace. */
    @SuppressWarnings("ReferenceEquality") // Exceptions have no other equality.
    public synchronized DeadlineExceededException sharedFailure(String message, @Nullable Throwable cause) {
        DeadlineExceededException failure = lastFailure;
        if (failure == null
                || ++uses == Limits.MAX_MUTATIONS
                || failure.getCause() != cause
                || !message.equals(failure.getMessage())) {
            failure = newFailure(message, cause);
            lastFailure = failure;
            uses = 0;
        }
        return failure;
    }

    public static DeadlineExceededException newFailure(String message, @Nullable Throwable cause) {
        return cause == null ? new DeadlineExceededException(message) : new DeadlineExceededException(message, cause);
    }
}
