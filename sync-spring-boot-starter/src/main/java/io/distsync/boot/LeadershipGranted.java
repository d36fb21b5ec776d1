package io.distsync.boot;

import io.distsync.election.LeaderTerm;

/**
 * Event published when this node becomes the leader in the election of a {@link LeaderOnly} method. Event listeners
 * follow the contract of {@link io.distsync.election.LeadershipListener#elected}: if a listener throws, the term ends.
 */
public record LeadershipGranted(LeaderTerm term) {

    /** Returns the name of the election that this node now leads. */
    public String election() {
        return term.election();
    }
}
