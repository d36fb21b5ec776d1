package io.distsync.boot.internal;

/**
 * A bean with local state that must follow when a test clears the store. Both methods
 * run on the test's thread and may block.
 */
public interface StoreResetListener {

    /** Runs before the store is cleared. */
    default void beforeReset() {}

    /** Runs after the store is cleared, and returns when the local state matches the empty store. */
    void afterReset();
}
