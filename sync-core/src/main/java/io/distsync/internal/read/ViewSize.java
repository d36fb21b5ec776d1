package io.distsync.internal.read;

import io.distsync.error.RejectedException;
import io.distsync.internal.concurrent.MemoryBudget;
import io.distsync.internal.context.ServiceContext;
import org.jspecify.annotations.Nullable;

/** The share of one view in the limit for the views of its node. Not thread-safe. */
final class ViewSize {

    /** A view tells the node of its size in steps, so that most commits touch no shared counter. */
    private static final long STEP_BYTES = 64 << 10;

    /** A view below this fraction of the limit is never refused, because that would free too little. */
    private static final int SMALL_VIEW_DIVISOR = 64;

    private final MemoryBudget budget;
    private final long limit;
    private long reportedBytes;

    ViewSize(ServiceContext context) {
        this.budget = context.memoryBudget();
        this.limit = budget.viewLimit();
    }

    /** Returns the refusal of a map of this size, or {@code null} if it fits beside the other views of the node. */
    @Nullable
    RejectedException refusal(String topic, int entries, long bytes) {
        long step = Math.abs(bytes - reportedBytes) < STEP_BYTES ? 0 : bytes - reportedBytes;
        reportedBytes += step;
        long ofOthers = budget.addViewBytes(step) - reportedBytes;
        if (bytes + ofOthers <= limit || bytes <= limit / SMALL_VIEW_DIVISOR) {
            return null;
        }
        return new RejectedException("topic '" + topic + "' is too large for a local view: " + entries
                + " of its entries need about " + bytes + " bytes, and other views take " + ofOthers
                + ", but the views of a node may take at most " + limit
                + " (three quarters of the heap). Raise -Xmx, divide the map, or use SyncMap.sync(key) or Scope.log()");
    }

    /** Reports that the view has dropped its entries. */
    void release() {
        var unused = budget.addViewBytes(-reportedBytes);
        reportedBytes = 0;
    }
}
