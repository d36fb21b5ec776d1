package io.distsync.backup;

import io.distsync.version.Limits;

/**
 * The end of an entry that expires by time and has no holder.
 *
 * @param remainingMillis the time that the entry had left when the backup read it
 * @param deadlineMillis the end by the wall clock, or {@link Long#MAX_VALUE} if the time until the restore does not count
 */
record Expiry(long remainingMillis, long deadlineMillis) {

    Expiry {
        remainingMillis = Math.min(remainingMillis, Limits.MAX_LEASE.toMillis()); // The clock of a store can jump back.
    }

    /** Returns the time to live for a restore. An entry that has ended receives the shortest one, so the store logs its expiry. */
    long ttlMillis(long nowMillis) {
        return Math.max(1, Math.min(remainingMillis, deadlineMillis - nowMillis));
    }
}
