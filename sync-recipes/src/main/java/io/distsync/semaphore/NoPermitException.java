package io.distsync.semaphore;

import io.distsync.error.NotAppliedException;

/** Thrown when no permit became available within the wait time. The action did not run. */
public final class NoPermitException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message and no cause. */
    public NoPermitException(String message) {
        super(message);
    }
}
