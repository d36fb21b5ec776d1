package io.distsync.event;

import io.distsync.error.NotAppliedException;

/** Thrown when a reader cannot continue without a gap, because events were trimmed or the store has lost them. */
public final class EventsGoneException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message and no cause. */
    public EventsGoneException(String message) {
        super(message);
    }
}
