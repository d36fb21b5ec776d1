package io.distsync.error;

import io.distsync.version.Version;

/** Thrown when the topic has seen a newer fencing token, so the caller is no longer the holder. Nothing was written. */
public final class StaleTokenException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    private final transient Version newest;

    /** Creates an exception with the newest token that the topic has seen. */
    public StaleTokenException(String message, Version newest) {
        super(message);
        this.newest = newest;
    }

    /** Returns the newest token that the topic has seen. {@code FencingToken.of} converts it for display. */
    public Version newest() {
        return newest;
    }
}
