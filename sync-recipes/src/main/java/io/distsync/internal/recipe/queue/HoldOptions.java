package io.distsync.internal.recipe.queue;

import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.lease.LeaseKeeper;
import io.distsync.version.Limits;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The time limits of a hold.
 *
 * @param lease how long the entry survives without a renewal
 * @param maximumHold the time after which even a live holder loses the hold, or {@code null} for no limit
 */
public record HoldOptions(Duration lease, @Nullable Duration maximumHold) {

    public HoldOptions {
        LeaseKeeper.checkLease("the lease", lease);
        if (maximumHold != null) {
            checkMaximumHold(maximumHold);
        }
    }

    static void checkMaximumHold(Duration value) {
        if (value.isNegative() || value.isZero() || value.compareTo(Limits.MAX_LEASE) > 0) {
            throw new IllegalArgumentException("the maximum hold must be positive and at most "
                    + Text.of(Limits.MAX_LEASE) + ", but is " + Text.of(value));
        }
    }
}
