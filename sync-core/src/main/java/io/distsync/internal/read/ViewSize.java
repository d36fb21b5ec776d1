package io.distsync.internal.read;

import io.distsync.backend.Payload;
import io.distsync.error.RejectedException;
import io.distsync.internal.concurrent.MemoryBudget;
import io.distsync.internal.context.ServiceContext;
import org.jspecify.annotations.Nullable;

/** Estimates the heap that the entries of a view need, from the mean size of the values that it has received. Not thread-safe. */
final class ViewSize {

    private static final int BYTES_PER_ENTRY = 160;

    /** The values of the last entries dominate the mean, so that it follows a map whose values grow. */
    private static final int MIN_WEIGHT = 1_000;

    /** A view tells the node of its size in steps, so that most commits touch no shared counter. */
    private static final long STEP_BYTES = 64 << 10;

    /** A view below this fraction of the limit is never refused, because that would free too little. */
    private static final int SMALL_VIEW_DIVISOR = 64;

    private final MemoryBudget budget;
    private final long limit;
    private long reportedBytes;
    private double meanBytes;
    private long samples;

    ViewSize(ServiceContext context) {
        this.budget = context.memoryBudget();
        this.limit = budget.viewLimit();
    }

    /** Counts a value. A decoded value takes about twice the size of its JSON. */
    void add(String key, @Nullable Payload payload, int entries) {
        if (payload != null) {
            long bytes = BYTES_PER_ENTRY + key.length() + 2L * Math.max(0, payload.knownSize());
            samples = Math.min(samples + 1, Math.max(MIN_WEIGHT, entries));
            meanBytes += (bytes - meanBytes) / samples;
        }
    }

    /** Returns the refusal of a map with this number of entries, or {@code null} if it fits beside the other views of the node. */
    @Nullable
    RejectedException refusal(String topic, int entries) {
        long bytes = (long) (meanBytes * entries);
        long step = Math.abs(bytes - reportedBytes) < STEP_BYTES ? 0 : bytes - reportedBytes;
        reportedBytes += step;
        long ofOthers = budget.addViewBytes(step) - reportedBytes;
        if (bytes + ofOthers <= limit || bytes <= limit / SMALL_VIEW_DIVISOR) {
            return null;
        }
        release();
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
