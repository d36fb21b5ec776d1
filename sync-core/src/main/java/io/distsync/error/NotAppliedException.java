package io.distsync.error;

/**
 * Thrown when an operation certainly had no effect and will have none. It is safe to call again.
 *
 * <p>Subclasses identify the reasons that a caller can act on. This class itself covers the remaining reasons, such as
 * an interrupted wait.
 */
public class NotAppliedException extends SyncException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message and no cause. */
    public NotAppliedException(String message) {
        super(message);
    }

    /** Creates an exception with a message and a cause. */
    public NotAppliedException(String message, Throwable cause) {
        super(message, cause);
    }
}
