package io.distsync.internal.read;

import io.distsync.time.TimeSource;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/** Blocks threads until a condition on volatile state holds. A signal acquires no lock unless a thread is waiting. */
final class ChangeSignal {

    /*
     * Threads. A waiter increments `waiters` before it tests the condition, and a writer changes the state before it reads
     * `waiters`, so no wake-up is lost. A monitor would pin the carrier of a virtual thread before JDK 24.
     */

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private volatile int waiters;

    /** Waits until the condition holds or the timeout elapses. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // guarded by the lock
    void await(BooleanSupplier condition, long timeoutNanos, TimeSource time) throws InterruptedException {
        long deadline = time.nanos() + timeoutNanos;
        lock.lock();
        waiters++;
        try {
            long remaining = timeoutNanos;
            while (remaining > 0 && !condition.getAsBoolean()) {
                long unused = changed.awaitNanos(remaining);
                remaining = deadline - time.nanos();
            }
        } finally {
            waiters--;
            lock.unlock();
        }
    }

    /** Makes all waiters test their conditions again. */
    void signalAll() {
        if (waiters > 0) {
            lock.lock();
            try {
                changed.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }
}
