package io.distsync.boot;

import io.distsync.error.NotAppliedException;

/** Thrown when a {@link LeaderOnly} method was not invoked because this node is not the leader. */
public final class NotLeaderException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message and no cause. */
    public NotLeaderException(String message) {
        super(message);
    }
}
