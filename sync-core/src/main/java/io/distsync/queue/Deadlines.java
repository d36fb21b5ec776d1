package io.distsync.queue;

import java.time.Duration;

/**
 * The limits of one call: it waits for other holders as long as its caller wants, and for the store as long as the service
 * does, or longer if the caller waits longer.
 *
 * @param limit the larger of the two
 * @param othersUntil when it stops to wait for other holders, in nanoseconds of the monotonic clock
 * @param storeUntil when it stops to wait for an answer of the store
 */
record Deadlines(Duration limit, long othersUntil, long storeUntil) {

    static Deadlines of(Duration wait, Duration timeout, long now) {
        Duration limit = wait.compareTo(timeout) > 0 ? wait : timeout;
        return new Deadlines(limit, now + wait.toNanos(), now + limit.toNanos());
    }

    /** For how long it still waits for other holders, in nanoseconds; zero if no longer. */
    long forOthers(long now) {
        return Math.max(0, othersUntil - now);
    }

    /** The same for the store. */
    long forStore(long now) {
        return Math.max(0, storeUntil - now);
    }
}
