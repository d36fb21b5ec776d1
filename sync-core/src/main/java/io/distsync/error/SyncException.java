package io.distsync.error;

import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The base class of all failures of an operation. {@link NotAppliedException} means that the call wrote nothing and
 * never will. {@link OutcomeUnknownException} means that the call may have written. The library never reports one in
 * place of the other.
 */
public abstract class SyncException extends RuntimeException {

    private static final long serialVersionUID = 1L;
    private static final int MAX_CAUSES = 20;

    /** Creates an exception with a message and no cause. */
    protected SyncException(String message) {
        super(message);
    }

    /** Creates an exception with a message and a cause. */
    protected SyncException(String message, Throwable cause) {
        super(message, cause);
    }

    /**
     * Returns whether the operation was not applied, and the same call may succeed after a back-off. The result is {@code false}
     * for an unknown outcome, for an interrupted or cancelled call, and for a refusal that the caller must resolve first.
     */
    public boolean isTransient() {
        return false;
    }

    /**
     * Returns whether the failure is, or wraps, a {@linkplain #isTransient transient} exception. Use this method as the predicate
     * of a retry. The outermost {@code SyncException} decides, because an unknown outcome often has a transient cause. A
     * suppressed unknown outcome also prevents the retry.
     */
    public static boolean isRetryable(Throwable failure) {
        boolean suppressesUnknown = causes(failure)
                .flatMap(cause -> Stream.of(cause.getSuppressed()))
                .anyMatch(suppressed -> outermost(suppressed) instanceof OutcomeUnknownException);
        SyncException outermost = outermost(failure);
        return outermost != null && outermost.isTransient() && !suppressesUnknown;
    }

    private static @Nullable SyncException outermost(Throwable failure) {
        return (SyncException) causes(failure)
                .filter(SyncException.class::isInstance)
                .findFirst()
                .orElse(null);
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
    }
}
