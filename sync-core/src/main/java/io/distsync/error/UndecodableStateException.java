package io.distsync.error;

/**
 * Thrown when the stored value cannot be decoded as the topic's type. The value is unchanged, and other topics are not
 * affected.
 */
public final class UndecodableStateException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message and no cause. */
    public UndecodableStateException(String message) {
        super(message);
    }

    /** Creates an exception with a message and a cause. */
    public UndecodableStateException(String message, Throwable cause) {
        super(message, cause);
    }
}
