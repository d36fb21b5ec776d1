package io.distsync.error;

/**
 * Thrown when an operation was sent but no reply arrived. The store applied it either once or not at all, and the
 * library has stopped retrying. Fetch the state to find the outcome, or retry only if the operation is idempotent.
 */
public final class OutcomeUnknownException extends SyncException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message and no cause. */
    public OutcomeUnknownException(String message) {
        super(message);
    }

    /** Creates an exception with a message and a cause. */
    public OutcomeUnknownException(String message, Throwable cause) {
        super(message, cause);
    }
}
