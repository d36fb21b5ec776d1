package io.distsync.backup;

/** The way in which a call found or reached a complete restore. */
public enum RestoreOutcome {
    /** This call completed the import. */
    IMPORTED,
    /** Another node completed the import during this call. */
    AWAITED,
    /** The restore was complete before this call, which changed nothing. */
    ALREADY_COMPLETE
}
