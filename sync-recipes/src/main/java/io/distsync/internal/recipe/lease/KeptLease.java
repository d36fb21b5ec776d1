package io.distsync.internal.recipe.lease;

import io.distsync.SyncMap;
import io.distsync.backend.Lease;
import io.distsync.lease.LossReason;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A lease that a {@link LeaseKeeper} renews until it is lost or released. Its validity counts from the time before the
 * last successful renewal was sent, on the monotonic clock of this process. An invalid lease never becomes valid again.
 */
final class KeptLease {

    /*
     * Threads. The keeper's monitor guards all mutable fields. "confirmedNanos" and "state" are also volatile, so a
     * validity check needs no lock.
     */

    private enum State {
        ACTIVE,
        RELEASED,
        LOST
    }

    private final LeaseKeeper keeper;
    private final long number;
    private final SyncMap<?> map;
    private final Lease lease;
    private final RenewalSchedule schedule;
    private final Consumer<LossReason> onLost;
    private volatile State state = State.ACTIVE;

    /** The send time of the last successful write or renewal. */
    private volatile long confirmedNanos;

    private @Nullable LossReason reason;

    /** The number of renewals sent since the last successful renewal. */
    private int attempts;

    /** The time of the next renewal or of the expiry, whichever is earlier. */
    private long due;

    KeptLease(
            LeaseKeeper keeper,
            long number,
            SyncMap<?> map,
            Lease lease,
            RenewalSchedule schedule,
            long sentNanos,
            Consumer<LossReason> onLost) {
        this.keeper = keeper;
        this.number = number;
        this.map = map;
        this.lease = lease;
        this.schedule = schedule;
        this.onLost = onLost;
        this.confirmedNanos = sentNanos;
        this.due = schedule.renewAt(sentNanos);
    }

    /** Returns whether this process still holds the lease. Reads only the clock. */
    boolean isValid() {
        if (state != State.ACTIVE) {
            return false;
        }
        if (!isExpired(keeper.now())) {
            return true;
        }
        return !keeper.expire(this); // A concurrent renewal may have extended the lease.
    }

    /** Returns how long the lease stays valid without a renewal, or zero if it is not valid. */
    Duration remaining() {
        return isValid()
                ? Duration.ofNanos(Math.max(0, schedule.expiresAt(confirmedNanos) - keeper.now()))
                : Duration.ZERO;
    }

    /**
     * Stops the renewals. If the lease was valid, the loss callback never runs.
     *
     * @return whether the lease was valid
     */
    boolean release() {
        return isValid() && keeper.release(this);
    }

    /** Stops the renewals and calls the loss callback. Returns false if the lease had already ended. */
    boolean lose(LossReason cause) {
        return keeper.lose(this, cause);
    }

    // The keeper calls the remaining methods, and holds its monitor when it changes a field.

    boolean isActive() {
        return state == State.ACTIVE;
    }

    boolean isExpired(long now) {
        return now - schedule.expiresAt(confirmedNanos) >= 0;
    }

    void onRenewalSent(long sentNanos) {
        attempts++;
        due = schedule.retryAt(confirmedNanos, sentNanos);
    }

    /** Returns whether two earlier renewals have failed or are still in flight. */
    boolean isOverdue() {
        return attempts > 2;
    }

    /** Extends the validity after a successful renewal that was sent at the given time. */
    void onRenewed(long sentNanos) {
        attempts = 0;
        if (sentNanos - confirmedNanos > 0) {
            confirmedNanos = sentNanos;
        }
        due = schedule.renewAt(confirmedNanos);
    }

    void markReleased() {
        state = State.RELEASED;
    }

    void markLost(LossReason cause) {
        reason = cause;
        state = State.LOST;
    }

    void notifyLoss() {
        LossReason cause = reason;
        if (cause != null) {
            onLost.accept(cause);
        }
    }

    SyncMap<?> map() {
        return map;
    }

    Lease lease() {
        return lease;
    }

    /** Orders leases by due time, and then by creation. */
    int compareDue(KeptLease other) {
        return due == other.due ? Long.compare(number, other.number) : Long.signum(due - other.due);
    }

    boolean isDue(long now) {
        return due - now <= schedule.groupingWindowNanos();
    }

    long due() {
        return due;
    }
}
