package io.distsync.error;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when an operation certainly had no effect and will have none. It is safe to call again, and {@link #isTransient()}
 * says whether that may help.
 *
 * <p>Subclasses identify the reasons that a caller can act on. This class itself covers the remaining reasons, such as
 * an interrupted wait.
 */
public class NotAppliedException extends SyncException {

    private static final long serialVersionUID = 1L;

    private boolean isTransient;

    /** Creates an exception with a message and no cause. */
    public NotAppliedException(String message) {
        super(message);
    }

    /** Creates an exception with a message and a cause. */
    public NotAppliedException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns an exception that {@linkplain #isTransient is transient}, unlike those that the constructors create. */
    public static NotAppliedException transientFailure(String message, @Nullable Throwable cause) {
        NotAppliedException exception =
                cause == null ? new NotAppliedException(message) : new NotAppliedException(message, cause);
        exception.isTransient = true;
        return exception;
    }

    @Override
    public boolean isTransient() {
        return isTransient;
    }
}
