package io.distsync.election;

/** The reason why a term ended. */
public enum RevocationReason {

    /** The lease was not renewed in time, by the clock of this process. The store may elect another leader. */
    EXPIRED,

    /** The store no longer has the leader entry: it expired, it was deleted, or the store lost data. */
    GONE,

    /** {@link Candidacy#resign()} was called. */
    RESIGNED,

    /** The health check of the candidate failed. */
    UNHEALTHY,

    /** A candidate with a higher priority requested fail-back. */
    FAIL_BACK,

    /** {@link LeadershipListener#elected} threw an exception. */
    FAILED,

    /** The candidacy or its {@link SyncElections} was closed. */
    CLOSED
}
