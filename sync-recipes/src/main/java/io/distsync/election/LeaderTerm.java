package io.distsync.election;

import io.distsync.lease.Fence;
import io.distsync.lease.FencedHolder;
import io.distsync.lease.FencingToken;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * One uninterrupted period of leadership. An ended term never resumes; a re-election starts a new term. Thread-safe.
 */
public interface LeaderTerm extends FencedHolder {

    /** Returns the name of the election. */
    String election();

    /** Returns a fencing token that is larger than that of every earlier term. External resources should check it. */
    @Override
    FencingToken token();

    /** Returns the token under a name that belongs to this election, for example to fence an append to an event store. */
    @Override
    Fence fence();

    /**
     * Returns whether this process still leads, judged by its monotonic clock. The result turns permanently false
     * before the store can elect another leader. Does not block.
     */
    @Override
    boolean isValid();

    /** Returns how long the term stays valid without a renewal, or zero if it has ended. Renewal is automatic. */
    Duration remaining();

    /**
     * Registers a callback that runs once when the term ends for any reason, or immediately if it has already ended.
     * The callback runs even while {@link LeadershipListener#elected} is still running. Each callback has its own
     * thread, so a slow callback delays no other.
     */
    void onLost(Consumer<RevocationReason> callback);
}
