package io.distsync.registry.balance;

import io.distsync.error.NotAppliedException;

/** Thrown when no instance is available. The call was not made. */
public final class NoInstanceException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message and no cause. */
    public NoInstanceException(String message) {
        super(message);
    }

    @Override
    public boolean isTransient() {
        return true;
    }
}
