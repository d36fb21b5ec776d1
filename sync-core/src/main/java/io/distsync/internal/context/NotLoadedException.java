package io.distsync.internal.context;

import io.distsync.error.NotAppliedException;

/** Thrown by the read of a view that has never loaded, and therefore does not know the stored data. */
public final class NotLoadedException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    NotLoadedException(String message) {
        super(message);
    }

    @Override
    public boolean isTransient() {
        return true;
    }
}
