package io.distsync.lease;

/** The reason why a holder lost its lease. */
public enum LossReason {

    /** The lease was not renewed in time, by the clock of this process. The store may admit another holder. */
    EXPIRED,

    /** The store no longer has the entry: it expired, it was deleted, or the store lost data. */
    GONE,

    /** The configured maximum hold time has elapsed. */
    MAXIMUM_HOLD
}
