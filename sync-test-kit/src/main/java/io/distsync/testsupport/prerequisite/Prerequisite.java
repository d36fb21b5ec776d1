package io.distsync.testsupport.prerequisite;

/** A capability of a fixture, or an optional part of a backend, that some conformance cases need. */
public enum Prerequisite {

    // The capabilities of a BackendFixture, with their names.
    SECOND_CLIENT,
    TIME,
    WALL_CLOCK,
    CONNECTION,
    SILENCE,
    LOST_REPLY,
    REFUSAL,
    RESTART,
    REWIND,
    LOSE_STATE,
    LOSE_LOG,
    LOSE_TOPIC,
    FLUSH_CACHES,
    FOREIGN_DATA,
    UNKNOWN_LAYOUT,

    // The further capabilities of a ServiceFixture, with their names.
    STORE_TIME,
    FEED_DELAY,
    SERIALIZES,

    /** The backend implements {@code StoreAdmin}. */
    ADMIN,

    /** The backend can purge a topic. */
    PURGE,

    /** The backend can open a {@code StoreSnapshot}. */
    SNAPSHOTS,

    /** The backend implements {@code Turns}. */
    TURNS,

    /** The subscriptions of a node to a topic share one {@code Follower}, which calls their listeners without a wrapper. */
    SHARED_FEED,

    /** The backend has a shared cache level. */
    SHARED_CACHE_LEVEL,

    /** The fixture keeps the default limit for the size of a payload. */
    DEFAULT_PAYLOAD_LIMIT
}
