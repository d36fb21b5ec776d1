package io.distsync.lease;

/** The result of releasing a lock or a permit. */
public enum Release {

    /**
     * The caller held the lock or permit without interruption. It becomes free when its last grant is released or, if
     * the store is unreachable, when its lease expires.
     */
    RELEASED,

    /** The grant was already lost or released. Another holder may have acquired the lock or permit since then. */
    ALREADY_LOST
}
