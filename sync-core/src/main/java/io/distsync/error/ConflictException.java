package io.distsync.error;

import io.distsync.version.Version;

/** Thrown when an update has used all its retries because other writers kept changing the state. */
public final class ConflictException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    private final transient Version current;

    /** Creates an exception with the newest version of the topic at the last conflict. */
    public ConflictException(String message, Version current) {
        super(message);
        this.current = current;
    }

    /** Returns the newest version of the topic at the last conflict. */
    public Version current() {
        return current;
    }

    @Override
    public boolean isTransient() {
        return true;
    }
}
