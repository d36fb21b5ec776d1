package io.distsync.error;

/** Thrown when the store is unavailable and certainly did not apply this attempt. A later retry may succeed. */
public final class BackendUnavailableException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    public BackendUnavailableException(String message) {
        super(message);
    }

    public BackendUnavailableException(String message, Throwable cause) {
        super(message, cause);
    }
}
