package io.distsync.internal.recipe.queue;

import java.time.Duration;

/**
 * The two deadlines of a request, in nanoseconds of the monotonic clock.
 *
 * @param replyTimeout the wait time of the caller or the timeout of the service, whichever is longer
 * @param waitUntil when the request stops waiting for other holders
 * @param replyUntil when the request stops waiting for replies from the store
 */
record Deadlines(Duration replyTimeout, long waitUntil, long replyUntil) {

    static Deadlines of(Duration wait, Duration serviceTimeout, long now) {
        Duration replyTimeout = wait.compareTo(serviceTimeout) > 0 ? wait : serviceTimeout;
        return new Deadlines(replyTimeout, now + wait.toNanos(), now + replyTimeout.toNanos());
    }

    long waitNanosLeft(long now) {
        return Math.max(0, waitUntil - now);
    }

    long replyNanosLeft(long now) {
        return Math.max(0, replyUntil - now);
    }

    /** Returns the time until the next poll or the next deadline. Polling ends with the wait time. */
    Duration nextTimer(long now, Duration pollInterval) {
        long waitNanos = waitNanosLeft(now);
        return Duration.ofNanos(waitNanos > 0 ? Math.min(waitNanos, pollInterval.toNanos()) : replyNanosLeft(now));
    }
}
