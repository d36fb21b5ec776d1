package io.distsync.backend;

/** An optional ability of a {@link BackendFixture} that some test cases need. */
public enum Capability {

    /** Opens a second client of the same store. */
    SECOND_CLIENT,

    /** Advances the clock of the store. */
    TIME,

    /** Moves the wall clock forward and back. */
    WALL_CLOCK,

    /** Cuts and restores the connection between a client and the store. */
    CONNECTION,

    /** Stops all traffic on a connection without closing it. */
    SILENCE,

    /** Drops the reply to a commit that the store has applied. */
    LOST_REPLY,

    /** Makes the store reply to one request with a transient error. */
    REFUSAL,

    /** Restarts the store without data loss. */
    RESTART,

    /** Restores an earlier state of the store, like a failover to a server that lags behind. */
    REWIND,

    /** Deletes the entries of a topic and keeps its log. */
    LOSE_STATE,

    /** Deletes the log of a topic and keeps its entries. */
    LOSE_LOG,

    /** Deletes the entries and the log of a topic. */
    LOSE_TOPIC,

    /** Flushes the caches of the store, such as its script cache. */
    FLUSH_CACHES,

    /** Writes data of another application at the location of a topic. */
    FOREIGN_DATA,

    /** Writes data with an unknown layout version at the location of a topic. */
    UNKNOWN_LAYOUT
}
