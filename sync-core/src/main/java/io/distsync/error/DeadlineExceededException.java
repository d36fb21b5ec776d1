package io.distsync.error;

/** Thrown when the deadline passes and no attempt can have been applied. */
public final class DeadlineExceededException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    public DeadlineExceededException(String message) {
        super(message);
    }

    public DeadlineExceededException(String message, Throwable cause) {
        super(message, cause);
    }
}
