package io.distsync.error;

/** Thrown when the service, map or handle was closed before the operation took effect. */
public final class ServiceClosedException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message and no cause. */
    public ServiceClosedException(String message) {
        super(message);
    }

    /** Creates an exception with a message and a cause. */
    public ServiceClosedException(String message, Throwable cause) {
        super(message, cause);
    }
}
