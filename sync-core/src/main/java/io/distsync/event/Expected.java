package io.distsync.event;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state that an append requires of its stream. The version of a stream is the number of its last event, or 0 if the
 * stream does not exist.
 */
public final class Expected {

    private static final Expected ANY = new Expected(0, false);
    private static final Expected EXISTS = new Expected(1, false);

    private final long minimum;
    private final boolean exact;

    private Expected(long minimum, boolean exact) {
        this.minimum = minimum;
        this.exact = exact;
    }

    /** Accepts every version. */
    public static Expected any() {
        return ANY;
    }

    /** Requires at least one earlier event. */
    public static Expected exists() {
        return EXISTS;
    }

    /** Requires a new stream. */
    public static Expected absent() {
        return version(0);
    }

    /** Requires exactly this version. */
    public static Expected version(long version) {
        return new Expected(ArgumentChecks.notNegative("expected version", version), true);
    }

    boolean matches(long version) {
        return exact ? version == minimum : version >= minimum;
    }

    boolean isExact() {
        return exact;
    }

    long minimum() {
        return minimum;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Expected that && minimum == that.minimum && exact == that.exact;
    }

    @Override
    public int hashCode() {
        return Objects.hash(minimum, exact);
    }

    @Override
    public String toString() {
        return "version " + minimum + (exact ? "" : " or higher");
    }
}
