package io.distsync.internal.read;

/**
 * Decides when a new listener has worked off the changes that queued up behind its first contents. The listener does so in rounds,
 * each as long as the backlog at its start. A listener that is too slow for the traffic never catches up, so a round that gains less
 * than a tenth is the last one. Not thread-safe.
 */
final class CatchUp {

    private long backlog = Long.MAX_VALUE;
    private long restOfRound;

    /** Counts one item, and returns whether the listener has caught up as far as it can. */
    boolean isOverAt(long lag) {
        if (--restOfRound > 0 && lag > 0) {
            return false;
        }
        boolean gains = lag < backlog - backlog / 10;
        backlog = lag;
        restOfRound = lag;
        return lag == 0 || !gains;
    }
}
