package io.distsync.internal.call;

import io.distsync.internal.concurrent.Backoff;
import java.time.Duration;

/** The delays before the retries of a commit, which are counted from 1. */
public final class RetryDelays {

    private static final Backoff OUTAGE_BACKOFF = new Backoff(Duration.ofMillis(1), Duration.ofMillis(250));

    /** The delays are short, because a delay only has to give a few competing nodes time for one commit each. */
    private static final Backoff CONFLICT_BACKOFF = new Backoff(Duration.ofNanos(125_000), Duration.ofMillis(16));

    private static final int IMMEDIATE_RETRIES = 3;

    /** A node with the turn keeps others waiting, so it delays its retries only if the turn does not help. */
    private static final int IMMEDIATE_RETRIES_WITH_TURNS = 11;

    private RetryDelays() {}

    public static Duration afterOutage(int retry) {
        return OUTAGE_BACKOFF.delay(retry);
    }

    /**
     * Only every second retry is delayed: the cache is probably stale after a delay, so that retry mainly fetches the current
     * state for the next retry.
     */
    public static Duration afterConflict(int retry, boolean storeHasTurns) {
        int excess = retry - (storeHasTurns ? IMMEDIATE_RETRIES_WITH_TURNS : IMMEDIATE_RETRIES);
        return excess > 0 && excess % 2 == 1 ? CONFLICT_BACKOFF.delay(excess) : Duration.ZERO;
    }
}
