package io.distsync.error;

/** Thrown when the store is unavailable and certainly did not apply this attempt. A later retry may succeed. */
public final class BackendUnavailableException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    private boolean busy;

    /** Creates an exception with a message and no cause. */
    public BackendUnavailableException(String message) {
        super(message);
    }

    /** Creates an exception with a message and a cause. */
    public BackendUnavailableException(String message, Throwable cause) {
        super(message, cause);
    }

    /**
     * Returns an exception for an attempt that has waited too long for other work, such as a transaction that holds its
     * topic. Use {@link #initCause} to add a cause.
     */
    public static BackendUnavailableException busy(String message) {
        BackendUnavailableException exception = new BackendUnavailableException(message);
        exception.busy = true;
        return exception;
    }

    /** Returns whether other work has delayed the attempt. Such a failure does not indicate an outage of the store. */
    public boolean isBusy() {
        return busy;
    }

    @Override
    public boolean isTransient() {
        return true;
    }
}
