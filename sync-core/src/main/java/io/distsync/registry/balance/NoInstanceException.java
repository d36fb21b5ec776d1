package io.distsync.registry.balance;

import io.distsync.error.NotAppliedException;

/** Thrown when no instance is available. The call was not made. */
public final class NoInstanceException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    public NoInstanceException(String message) {
        super(message);
    }
}
