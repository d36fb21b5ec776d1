package io.distsync.error;

/** Thrown when an update finds no stored state and the topic declares no initial value. */
public final class AbsentStateException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message and no cause. */
    public AbsentStateException(String message) {
        super(message);
    }

    /** Creates an exception with a message and a cause. */
    public AbsentStateException(String message, Throwable cause) {
        super(message, cause);
    }
}
