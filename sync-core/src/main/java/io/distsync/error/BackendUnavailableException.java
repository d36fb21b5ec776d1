package io.distsync.error;

/** Thrown when the store is unavailable and certainly did not apply this attempt. A later retry may succeed. */
public final class BackendUnavailableException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message and no cause. */
    public BackendUnavailableException(String message) {
        super(message);
    }

    /** Creates an exception with a message and a cause. */
    public BackendUnavailableException(String message, Throwable cause) {
        super(message, cause);
    }
}
