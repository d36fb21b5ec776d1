package io.distsync.benchmarks;

/** A client for distributed locks. */
interface NamedLocks extends AutoCloseable {

    /** An acquired lock. Only the acquiring thread may call its methods. */
    interface Hold {

        /** Returns whether the holder still considers the lock held. */
        boolean isHeld();

        /** Releases the lock. Fails the run if the lock was already lost. */
        void release();
    }

    /** Waits until this thread holds the lock. */
    Hold acquire(String name);

    /** Returns whether the server has neither a holder nor a waiter for the lock. */
    boolean isFree(String name);

    @Override
    void close();
}
