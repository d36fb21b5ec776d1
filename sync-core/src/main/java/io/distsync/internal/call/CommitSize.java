package io.distsync.internal.call;

import io.distsync.version.Limits;
import java.util.concurrent.TimeUnit;

/** Sizes the next commit of a topic by the time that the last one took (ADR 0067). Thread-safe. */
public final class CommitSize {

    /** The estimated size of a call's key and check. */
    static final int CALL_BYTES = 256;

    /** The size of a page or a commit of a whole map. It crosses a link of 1 Mbit/s within half of the default timeout. */
    public static final int PIECE_BYTES = 256 << 10;

    /** The round trip of a commit up to this size shows only the distance and the queue of the store. */
    private static final long SMALL_BYTES = 2 << 10;

    private static final long MIN_BYTES = 8 << 10;

    /** The size while the speed of the store is unknown. It suffices for a full batch of small values. */
    private static final long FIRST_BYTES = 96 << 10;

    private static final long FIRST_BYTES_IN_CONGESTION = FIRST_BYTES / 4;

    /** The time that the size of a commit may add to its round trip. */
    private static final long TARGET_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long TARGET_NANOS_IN_OVERLOAD = TARGET_NANOS * 3 / 4;
    private static final long SLOW_NANOS = TARGET_NANOS / 4;

    /** A smaller difference between two sizes disappears in the noise of the round trips. */
    private static final double MIN_SIZE_CHANGE = 0.2;

    private static final double NEGLIGIBLE_SHARE = 0.1;

    private long maxBytes = FIRST_BYTES;
    private long bytesPerCall = CALL_BYTES;
    private int callsWithoutConflict = Limits.MAX_MUTATIONS;
    private long emptyNanos;
    private long lastNanos;
    private long lastBytes;
    private long repeatedNanos;

    /** Returns the size at which a commit takes no further call. */
    synchronized long maxBytes() {
        return maxBytes;
    }

    /** Returns the number of calls in a commit, and of keys in a read. */
    synchronized int maxCalls() {
        return (int) Math.min(callsWithoutConflict, 1 + maxBytes / bytesPerCall);
    }

    /** Without overload, returns the shorter of the last two round trips, so that one pause of the store does not count. */
    synchronized long roundTripNanos(boolean isOverloaded) {
        return isOverloaded ? lastNanos : repeatedNanos;
    }

    /** Returns whether the size of the last commit has delayed it. */
    synchronized boolean isSlow() {
        return lastNanos - emptyNanos > SLOW_NANOS;
    }

    synchronized void onReply(int calls, long valueBytes, long nanos, boolean isOverloaded) {
        long bytes = valueBytes + (long) calls * CALL_BYTES;
        boolean isSmall = bytes <= SMALL_BYTES;
        emptyNanos = isSmall || takesAsLongAsTheLast(bytes, nanos) ? nanos : Math.min(emptyNanos, nanos);
        double bytesPerNano = (double) bytes / Math.max(1, isSmall ? nanos : Math.max(nanos - emptyNanos, nanos / 2));
        long fitting = (long) (bytesPerNano * (isOverloaded ? TARGET_NANOS_IN_OVERLOAD : TARGET_NANOS));
        maxBytes = Math.max(fitting, (isSmall || calls == 1) && !isOverloaded ? FIRST_BYTES : MIN_BYTES);
        bytesPerCall = bytes / calls;
        repeatedNanos = Math.min(lastNanos, nanos);
        lastNanos = nanos;
        lastBytes = bytes;
        callsWithoutConflict = Math.min(
                Limits.MAX_MUTATIONS,
                callsWithoutConflict + 1 + (isOverloaded || isSlow() ? 0 : callsWithoutConflict / 4));
    }

    /** A queue has delayed the last commit. If that was small, the guess of {@link #FIRST_BYTES} could use up a whole timeout. */
    synchronized void onCongestion() {
        if (lastBytes <= SMALL_BYTES) {
            maxBytes = Math.min(maxBytes, FIRST_BYTES_IN_CONGESTION);
        }
    }

    /** If commits of different sizes take the same time, they wait for something else, such as a broker. Faster ones grow anyway. */
    private boolean takesAsLongAsTheLast(long bytes, long nanos) {
        double sizeChange = (double) Math.abs(bytes - lastBytes) / Math.max(bytes, lastBytes);
        return nanos > TARGET_NANOS / 2
                && sizeChange > MIN_SIZE_CHANGE
                && Math.abs(nanos - lastNanos) < NEGLIGIBLE_SHARE * sizeChange * nanos;
    }

    /** Without parts, one outdated key fails a whole commit, so large commits waste a saturated store on retries. */
    synchronized void onWastedCommit(int calls) {
        callsWithoutConflict = Math.max(1, calls / 2);
    }
}
