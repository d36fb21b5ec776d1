package io.distsync.backup;

import static java.util.Objects.requireNonNull;

import io.distsync.internal.message.Ranges;
import io.distsync.internal.message.Text;
import io.distsync.version.Limits;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a restore. The settings of the node that completes the import apply.
 *
 * @param minimumEpoch the lowest epoch of later versions and tokens, from 0 to 2^52. A restore always chooses an epoch above that of
 *     the file and not below the wall clock. Set a minimum if the old cluster issued tokens after the backup with a clock that was
 *     ahead
 * @param leaseWait how long after the start of its import the restore completes at the earliest, so that every holder in the old
 *     cluster has lost its lease; from 0 to 365 days, or {@code null} for {@link BackupSummary#longestLease()}
 */
public record RestoreOptions(long minimumEpoch, @Nullable Duration leaseWait) {

    /** Redis calculates with doubles, so epochs stay well below 2^53. */
    static final long MAX_EPOCH = 1L << 52;

    private static final RestoreOptions DEFAULTS = new RestoreOptions(0, null);

    public RestoreOptions {
        Ranges.check("the minimum epoch", minimumEpoch, 0, MAX_EPOCH);
        if (leaseWait != null && (leaseWait.isNegative() || leaseWait.compareTo(Limits.MAX_LEASE) > 0)) {
            throw new IllegalArgumentException("the wait for leases must be from 0 to " + Text.of(Limits.MAX_LEASE)
                    + ", but is " + Text.of(leaseWait));
        }
    }

    /** Returns the options without a minimum epoch, which wait for the longest lease of the backup. */
    public static RestoreOptions defaults() {
        return DEFAULTS;
    }

    /** Returns a copy with the given minimum epoch. */
    public RestoreOptions withMinimumEpoch(long value) {
        return new RestoreOptions(value, leaseWait);
    }

    /** Returns a copy that waits for this time instead of the longest lease. */
    public RestoreOptions withLeaseWait(Duration value) {
        return new RestoreOptions(minimumEpoch, requireNonNull(value, "value"));
    }
}
