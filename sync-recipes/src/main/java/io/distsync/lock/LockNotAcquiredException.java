package io.distsync.lock;

import io.distsync.error.NotAppliedException;

/** Thrown when a lock stayed busy for the whole wait time. The action did not run. */
public final class LockNotAcquiredException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message and no cause. */
    public LockNotAcquiredException(String message) {
        super(message);
    }
}
