package io.distsync.error;

/**
 * Thrown when a request can never succeed unchanged. Examples are an exceeded limit, a reused request id, a number out
 * of range and an unknown data layout.
 */
public final class RejectedException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message and no cause. */
    public RejectedException(String message) {
        super(message);
    }

    /** Creates an exception with a message and a cause. */
    public RejectedException(String message, Throwable cause) {
        super(message, cause);
    }
}
