package io.distsync.boot;

import io.distsync.lock.LockGrant;

/** Provides the lock grants of running {@link SyncLocked} methods. Thread-safe. */
public interface SyncLockedGrants {

    /**
     * Returns the grant of the innermost {@link SyncLocked} method on the current thread. The caller may pass the grant
     * to another thread to read the fencing token there, but must not close it.
     *
     * @throws IllegalStateException if the current thread is not in a {@code SyncLocked} method
     */
    LockGrant current();
}
