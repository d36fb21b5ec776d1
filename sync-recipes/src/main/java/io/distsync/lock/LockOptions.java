package io.distsync.lock;

import io.distsync.internal.recipe.queue.HoldOptions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The lease length, maximum hold and mode (exclusive or shared) of a lock. Instances are immutable. */
public final class LockOptions {

    private static final LockOptions DEFAULTS =
            new LockOptions(new HoldOptions(Duration.ofSeconds(30), null), false, true);

    private final HoldOptions holdOptions;
    private final boolean shared;
    private final boolean kept;

    private LockOptions(HoldOptions holdOptions, boolean shared, boolean kept) {
        this.kept = kept;
        this.holdOptions = holdOptions;
        this.shared = shared;
    }

    /** Returns the options of an exclusive lock with a lease of 30 seconds and no maximum hold. */
    public static LockOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Returns a copy with the given lease length. The lease determines how long the lock stays taken after its holder
     * crashes or loses contact with the store. A live holder renews the lease automatically, at an interval that is
     * proportional to its length.
     *
     * @throws IllegalArgumentException if the lease is shorter than 100 ms or longer than a year
     */
    public LockOptions withLease(Duration value) {
        return new LockOptions(new HoldOptions(value, holdOptions.maximumHold()), shared, kept);
    }

    /**
     * Returns a copy with a maximum hold. After this time, renewal stops and even a live holder loses the lock, with
     * {@link io.distsync.lease.LossReason#MAXIMUM_HOLD}.
     *
     * @throws IllegalArgumentException if the duration is not positive or is longer than a year
     */
    public LockOptions withMaximumHold(Duration value) {
        return new LockOptions(new HoldOptions(holdOptions.lease(), value), shared, kept);
    }

    /**
     * Returns a copy in shared mode, which works like a read lock. Shared holders can hold the lock together, but never
     * with an exclusive holder. A shared request does not overtake an earlier exclusive request.
     */
    public LockOptions shared() {
        return new LockOptions(holdOptions, true, kept);
    }

    /**
     * Returns a copy whose release does not wait for the end of the caller's transaction. Use it for a lock that protects no data of that
     * transaction.
     */
    public LockOptions releasedAtOnce() {
        return new LockOptions(holdOptions, shared, false);
    }

    boolean isKept() {
        return kept && !shared;
    }

    boolean isShared() {
        return shared;
    }

    HoldOptions holdOptions() {
        return holdOptions;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LockOptions that && settings().equals(that.settings());
    }

    @Override
    public int hashCode() {
        return settings().hashCode();
    }

    @Override
    public String toString() {
        return "LockOptions[lease=" + holdOptions.lease() + ", maximumHold=" + holdOptions.maximumHold() + ", shared="
                + shared + ", releasedAtOnce=" + !kept + "]";
    }

    private List<?> settings() {
        return Arrays.asList(holdOptions, shared, kept);
    }
}
