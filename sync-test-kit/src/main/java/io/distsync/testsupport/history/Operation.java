package io.distsync.testsupport.history;

import org.jspecify.annotations.Nullable;

/**
 * One call in a recorded history. If it took effect, it did so between {@code called} and {@code returned}.
 *
 * @param process the caller, which has at most one call in flight
 * @param output the result, or {@code null} if the outcome is unknown
 * @param called the time of the call, by the recorder's clock
 * @param returned the time of the reply, or {@link Long#MAX_VALUE} if there was none
 */
public record Operation<I, O>(
        int process, I input, @Nullable O output, long called, long returned) {

    public Operation {
        if (called >= returned) {
            throw new IllegalArgumentException("returned at " + returned + " but was called at " + called);
        }
        if ((output == null) != (returned == Long.MAX_VALUE)) {
            throw new IllegalArgumentException("an operation has both an output and a moment of return, or neither");
        }
    }

    /** Creates an operation with a known result. */
    public static <I, O> Operation<I, O> answered(int process, I input, O output, long called, long returned) {
        return new Operation<>(process, input, output, called, returned);
    }

    /** Creates an operation with an unknown outcome. */
    public static <I, O> Operation<I, O> unanswered(int process, I input, long called) {
        return new Operation<>(process, input, null, called, Long.MAX_VALUE);
    }

    @Override
    public String toString() {
        return "[" + called + ".." + (output == null ? "" : returned) + "] process " + process + ": " + input + " -> "
                + (output == null ? "unknown" : output);
    }
}
