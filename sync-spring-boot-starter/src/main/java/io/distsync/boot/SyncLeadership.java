package io.distsync.boot;

import io.distsync.election.LeaderTerm;
import java.util.Optional;

/** Provides the terms of this node in the elections of {@link LeaderOnly} methods. Thread-safe. */
public interface SyncLeadership {

    /**
     * Returns the term of this node if it is certain to be the leader. The result is also empty if no method uses the
     * election. Performs no I/O.
     */
    Optional<LeaderTerm> term(String election);

    /**
     * Returns the term in which the current thread entered its innermost {@link LeaderOnly} method. The term may have
     * ended since then.
     *
     * @throws IllegalStateException if the current thread is not in a {@code LeaderOnly} method
     */
    LeaderTerm current();
}
