package io.distsync.cache;

/**
 * Reduces the checks of a memory hit to one comparison. An entry that passes all checks receives an <i>approval</i>,
 * which is a deadline on this clock. The clock follows the time, and jumps past all approvals to revoke them.
 */
final class HitClock {

    /* Threads. The monitor orders the changes. Readers take no lock. */

    /** One unit is about a millisecond, which leaves room for 2<sup>43</sup> jumps. */
    private static final int UNIT_SHIFT = 20;

    private static final long LONGEST_APPROVAL = 1 << 20;

    private volatile long reading;
    private volatile long nanos;

    long reading() {
        return reading;
    }

    /** Returns the time of the last tick. */
    long nanos() {
        return nanos;
    }

    synchronized void tick(long nowNanos) {
        long elapsed = units(nanos, nowNanos);
        nanos = nowNanos; // comes first, so that a concurrent approval can only end too early
        reading += elapsed;
    }

    /** Revokes all approvals. Call it after the change that makes entries unusable. */
    synchronized void revokeAll() {
        reading += LONGEST_APPROVAL;
    }

    /**
     * Returns an approval that ends at the given time or earlier.
     *
     * @param checkedAt the {@link #reading} before the checks, so that a revocation during the checks applies
     */
    long approval(long checkedAt, long untilNanos) {
        return checkedAt + Math.min(LONGEST_APPROVAL, units(nanos, untilNanos));
    }

    private static long units(long fromNanos, long toNanos) {
        return (toNanos >> UNIT_SHIFT) - (fromNanos >> UNIT_SHIFT);
    }
}
