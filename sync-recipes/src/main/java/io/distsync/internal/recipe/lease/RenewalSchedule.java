package io.distsync.internal.recipe.lease;

/**
 * The timing of one lease. Locks, semaphores, elections, registrations and leased counters all use this schedule.
 *
 * <p>Each time counts from the moment before a request was sent, because the store may have applied the request at any
 * later moment. A lease of 30 seconds is renewed after 10 seconds. Without a successful reply, the renewal is retried
 * after 15, 20 and 25 seconds, and the lease expires locally after 29.7 seconds.
 *
 * <p>Renewals continue until the holder releases or loses the lease. The recipe's options set the time to live (for
 * locks, {@code LockOptions.withLease}) and any limit on the total time ({@code LockOptions.withMaximumHold}).
 *
 * @param ttlNanos the time to live in the store
 */
record RenewalSchedule(long ttlNanos) {

    private static final int RENEWAL_INTERVAL_DIVISOR = 3;
    private static final int RETRY_INTERVAL_DIVISOR = 6;
    private static final int GROUPING_WINDOW_DIVISOR = 24;

    /** The lease expires locally one per cent early, in case the clock of the store runs faster. */
    private static final int CLOCK_DRIFT_DIVISOR = 100;

    /** Returns the local expiry time, given the send time of the last successful request. */
    long expiresAt(long confirmedNanos) {
        return confirmedNanos + ttlNanos - ttlNanos / CLOCK_DRIFT_DIVISOR;
    }

    /** Returns the time of the next renewal, given the send time of the last successful request. */
    long renewAt(long confirmedNanos) {
        return confirmedNanos + ttlNanos / RENEWAL_INTERVAL_DIVISOR;
    }

    /** Returns the time to retry a renewal sent at {@code sentNanos}, or the expiry time if that is earlier. */
    long retryAt(long confirmedNanos, long sentNanos) {
        long retry = sentNanos + ttlNanos / RETRY_INTERVAL_DIVISOR;
        long expiry = expiresAt(confirmedNanos);
        return retry - expiry < 0 ? retry : expiry;
    }

    /** Returns how early a renewal may be sent in order to share a call with other renewals. */
    long groupingWindowNanos() {
        return ttlNanos / GROUPING_WINDOW_DIVISOR;
    }
}
