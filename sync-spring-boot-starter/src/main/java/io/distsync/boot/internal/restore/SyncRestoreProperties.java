package io.distsync.boot.internal.restore;

import static io.distsync.boot.autoconfigure.InvalidSyncPropertyException.checkRange;

import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.version.Limits;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.StringUtils;

/**
 * Configuration properties for the restore of a backup at startup.
 *
 * @param file Path of a backup to restore before any bean uses the store. The store must be empty. Give all nodes the same
 *     backup: one of them imports it, and the others wait. A complete restore is not repeated.
 * @param minimumEpoch Lowest epoch of the versions and tokens after the restore. The epoch is always above that of the backup and
 *     not below the wall clock in milliseconds. From 0 to 2^52.
 * @param leaseWait Minimum duration of the restore, so that all holders in the old cluster have lost their leases. By default, the
 *     longest lease in the backup. From 0s to 365d.
 * @param timeout Maximum time for which the restore waits for an unreachable store, or for the other Raft members. It does
 *     not limit the whole restore. From 1s to 1d.
 * @param verify Path of a backup to verify. The application prints the result and exits, without starting or using a store.
 */
@ConfigurationProperties(SyncRestoreProperties.PREFIX)
public record SyncRestoreProperties(
        @Nullable String file,
        @DefaultValue("0") long minimumEpoch,
        @Nullable Duration leaseWait,
        @DefaultValue("5m") Duration timeout,
        @Nullable String verify) {

    static final String PREFIX = "sync.restore";

    /** Rejects invalid values with an {@link InvalidSyncPropertyException}. An empty path counts as none. */
    public SyncRestoreProperties {
        file = path("file", file);
        verify = path("verify", verify);
        if (minimumEpoch < 0 || minimumEpoch > 1L << 52) {
            throw new InvalidSyncPropertyException(PREFIX + ".minimum-epoch", minimumEpoch, "must be from 0 to 2^52");
        }
        if (leaseWait != null) {
            checkRange(PREFIX + ".lease-wait", leaseWait, Duration.ZERO, Limits.MAX_LEASE);
        }
        checkRange(PREFIX + ".timeout", timeout, Duration.ofSeconds(1), Duration.ofDays(1));
    }

    private static @Nullable String path(String name, @Nullable String value) {
        if (!StringUtils.hasText(value)) {
            return null;
        }
        try {
            return Path.of(value).toString();
        } catch (InvalidPathException e) {
            throw new InvalidSyncPropertyException(PREFIX + "." + name, value, "must be a path");
        }
    }
}
