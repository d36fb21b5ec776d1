package io.distsync.error;

/**
 * The base class of all failures of an operation. {@link NotAppliedException} means that the call wrote nothing and
 * never will. {@link OutcomeUnknownException} means that the call may have written. The library never reports one in
 * place of the other.
 */
public abstract class SyncException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message and no cause. */
    protected SyncException(String message) {
        super(message);
    }

    /** Creates an exception with a message and a cause. */
    protected SyncException(String message, Throwable cause) {
        super(message, cause);
    }
}
