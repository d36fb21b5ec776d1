package io.distsync.event;

import io.distsync.event.internal.append.Fencing;
import io.distsync.event.internal.append.Precondition;
import io.distsync.internal.message.Text;
import io.distsync.lease.Fence;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state that an append requires of its stream. The version of a stream is the number of its last event, or 0 if the
 * stream does not exist. An expectation can also require a {@linkplain #withFence fence}. Immutable.
 */
public final class Expected {

    private static final Expected ANY = new Expected(0, false, null);
    private static final Expected EXISTS = new Expected(1, false, null);

    private final long minimum;
    private final boolean exact;
    private final @Nullable Fence fence;

    private Expected(long minimum, boolean exact, @Nullable Fence fence) {
        this.minimum = minimum;
        this.exact = exact;
        this.fence = fence;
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
        return new Expected(ArgumentChecks.notNegative("expected version", version), true, null);
    }

    /**
     * Returns a copy that also requires that the event store has seen no newer holder of a lock, term or shard. Otherwise the
     * append or deletion fails with {@link io.distsync.error.StaleTokenException} and writes nothing. The check is atomic with
     * the write, and a successful write {@linkplain EventStore#raiseFence raises the fence} for all streams.
     *
     * <p>An {@link EventStore#appendOnce} whose events are already stored returns the earlier result, even if its fence has
     * become stale. A retry after an unknown outcome therefore reveals whether the events were appended.
     *
     * @param value is checked together with the earlier fences of this expectation
     * @throws IllegalArgumentException if the fences have more than 16 tokens together, or different tokens under one name
     */
    public Expected withFence(Fence value) {
        return new Expected(minimum, exact, Fencing.combine(fence, value));
    }

    Precondition precondition() {
        return new Precondition(minimum, exact, fence);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Expected that
                && minimum == that.minimum
                && exact == that.exact
                && Objects.equals(fence, that.fence);
    }

    @Override
    public int hashCode() {
        return Objects.hash(minimum, exact, fence);
    }

    @Override
    public String toString() {
        return "version " + minimum + (exact ? "" : " or higher")
                + (fence == null ? "" : " with " + Text.printable(fence.toString()));
    }
}
