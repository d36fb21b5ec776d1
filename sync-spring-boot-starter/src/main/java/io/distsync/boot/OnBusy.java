package io.distsync.boot;

/**
 * The result of calling a {@link SyncLocked} method whose lock is busy, or a {@link LeaderOnly} method on a node that
 * is not the leader.
 */
public enum OnBusy {

    /**
     * Throws {@link io.distsync.lock.LockNotAcquiredException} or {@link NotLeaderException}. A method that returns a
     * stage returns a failed stage instead.
     */
    THROW,

    /** Skips the method and returns {@code null}, an empty {@code Optional}, or a stage completed with {@code null}. */
    SKIP
}
