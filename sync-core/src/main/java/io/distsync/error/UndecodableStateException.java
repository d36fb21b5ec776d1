package io.distsync.error;

/**
 * Thrown when the stored value cannot be decoded as the topic's type. The value is unchanged, and other topics are not
 * affected.
 */
public final class UndecodableStateException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    public UndecodableStateException(String message) {
        super(message);
    }

    public UndecodableStateException(String message, Throwable cause) {
        super(message, cause);
    }
}
