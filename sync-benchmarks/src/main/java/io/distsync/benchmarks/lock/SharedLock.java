package io.distsync.benchmarks.lock;

/** One node's access to a distributed lock. */
public interface SharedLock {

    /** The name of the lock that all contenders acquire. */
    String NAME = "orders";

    /** Waits for the lock, runs the action and releases the lock. Fails if the lock was lost meanwhile. */
    void runLocked(Runnable action);

    /** Returns whether the server has neither a holder nor a waiter. */
    boolean isFree();
}
