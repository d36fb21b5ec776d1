package io.distsync.backup;

/** Tells whether a store comes from a restore. */
public enum RestoreState {
    /** No restore has started. */
    NONE,
    /** A restore is running or was interrupted. The store must not be used. */
    UNFINISHED,
    /** A restore has finished. */
    COMPLETE
}
