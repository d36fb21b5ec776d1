package io.distsync.internal.value;

/** Stands for a value in the outcome of an applied commit, if this node cannot decode it. */
public record UnreadableValue(RuntimeException reason) {

    /** Returns the stand-in, which only {@link io.distsync.Versioned} may hold. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Its accessor throws instead of returning it.
    public static <V> V of(RuntimeException reason) {
        return (V) new UnreadableValue(reason);
    }

    /** The reason would claim that the commit was not applied. */
    public IllegalStateException toException() {
        return new IllegalStateException(
                "the commit was applied, but this value cannot be decoded: " + reason.getMessage(), reason);
    }

    @Override
    public String toString() {
        return "(undecodable)";
    }
}
