package io.distsync.boot;

import io.distsync.election.LeaderTerm;
import io.distsync.election.RevocationReason;

/**
 * Event published when a term of this node ends. It follows each {@link LeadershipGranted} exactly once, after the
 * listeners of that event have returned. This node is not a candidate while the listeners of this event run.
 */
public record LeadershipRevoked(LeaderTerm term, RevocationReason reason) {

    /** Returns the name of the election that this node no longer leads. */
    public String election() {
        return term.election();
    }
}
