package io.distsync.boot.web;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/** Held during a write. A servlet container reuses a response after it has reported the end, so the failure of a late write would hit another request. */
final class ResponseLock {

    /** The wait is limited, because the write may need a lock of the container. */
    private static final long WRITE_WAIT_SECONDS = 1;

    private final ReentrantLock lock = new ReentrantLock();

    void lock() {
        lock.lock();
    }

    void unlock() {
        lock.unlock();
    }

    /** Waits for a write that is in progress on another thread. */
    void awaitWrite() {
        try {
            if (lock.tryLock(WRITE_WAIT_SECONDS, TimeUnit.SECONDS)) {
                lock.unlock();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
