package io.distsync.internal.read;

import io.distsync.backend.Payload;
import io.distsync.error.RejectedException;
import io.distsync.internal.context.ServiceContext;
import org.jspecify.annotations.Nullable;

/** Estimates the heap that the entries of a view need, from the mean size of the values that it has received. Not thread-safe. */
final class ViewSize {

    private static final int BYTES_PER_ENTRY = 160;

    /** The values of the last entries dominate the mean, so that it follows a map whose values grow. */
    private static final int MIN_WEIGHT = 1_000;

    private final long limit;
    private double meanBytes;
    private long samples;

    ViewSize(ServiceContext context) {
        this.limit = context.memoryBudget().viewLimit();
    }

    /** Counts a value. A decoded value takes about twice the size of its JSON. */
    void add(String key, @Nullable Payload payload, int entries) {
        if (payload != null) {
            long bytes = BYTES_PER_ENTRY + key.length() + 2L * Math.max(0, payload.knownSize());
            samples = Math.min(samples + 1, Math.max(MIN_WEIGHT, entries));
            meanBytes += (bytes - meanBytes) / samples;
        }
    }

    /** Returns the refusal of a map with this number of entries, or {@code null} if the map fits. */
    @Nullable
    RejectedException refusal(String topic, int entries) {
        if (meanBytes * entries <= limit) {
            return null;
        }
        return new RejectedException("topic '" + topic + "' is too large for a local view: " + entries
                + " of its entries need about " + (long) (meanBytes * entries) + " bytes, but a view may take at most "
                + limit
                + " (three quarters of the heap). Raise -Xmx, divide the map, or use SyncMap.sync(key) or Scope.log()");
    }
}
