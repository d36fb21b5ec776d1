package io.distsync.error;

/**
 * Thrown when the deadline passes and no attempt can have been applied. The exception is transient, unless it reports
 * the interrupt of a backup or a restore.
 */
public final class DeadlineExceededException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message and no cause. */
    public DeadlineExceededException(String message) {
        super(message);
    }

    /** Creates an exception with a message and a cause. */
    public DeadlineExceededException(String message, Throwable cause) {
        super(message, cause);
    }

    @Override
    public boolean isTransient() {
        return !(getCause() instanceof InterruptedException);
    }
}
