package io.distsync.error;

/**
 * Thrown when an operation was sent but no reply arrived. The store applies it either once or not at all, and the
 * library has stopped retrying. A delayed request can still be applied after a later read, so retry only if the
 * operation is idempotent.
 *
 * <p>After a lost reply, this exception can come before the deadline: if the log was trimmed in the meantime, or if the
 * resent request has failed a check that the delayed one could still pass, such as a check for an absent entry.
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
