package io.distsync.election;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The participation of one candidate in an election. Thread-safe. */
public interface Candidacy extends AutoCloseable {

    /** Returns the name of the election. */
    String election();

    /** Returns whether this candidate has a {@linkplain LeaderTerm#isValid() valid} term. Does not block. */
    boolean isLeader();

    /** Returns the current term if it is valid. */
    Optional<LeaderTerm> term();

    /**
     * Returns a stage that completes when this candidate first learns of a leader, or when the candidacy ends. If this
     * candidate is the leader, {@link #term()} is present by then. The stage never fails.
     */
    default CompletionStage<Void> whenDecided() {
        return CompletableFuture.completedStage(null);
    }

    /**
     * Ends the current term, if any, and requeues this candidate behind all others of its priority. It is elected again
     * if no other candidate has the same or a higher priority. Does not block.
     */
    void resign();

    /**
     * Ends the current term, if any, and leaves the election, so the next candidate is elected as soon as {@code
     * revoked} has returned. Waits for the listener and for the store, at most for the {@linkplain
     * io.distsync.SyncService#shutdownGrace() shutdown grace} or five seconds, whichever is longer. A call from this
     * candidacy's listener does not wait. This method is idempotent and never throws.
     */
    @Override
    void close();
}
