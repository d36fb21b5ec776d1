package io.distsync.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.UUID;

/**
 * The facts about one backup. If a large topic changed while it was read, its entries are counted as they were first read.
 *
 * @param id identifies the backup, whatever its file is called
 * @param mode the mode of the store that was backed up
 * @param topics the number of stored topics. A topic with nothing to restore, such as that of a lock, is not stored
 * @param changes the number of changes in the stored logs
 * @param omittedLeases the number of omitted entries with a renewable lease, such as locks and instances
 * @param omittedExpiring the number of omitted entries with a time to live. It is 0 unless the backend lacks {@link
 *     io.distsync.backend.StoreAdmin#peekTimed}
 * @param highestEpoch no version or token of the store had a higher epoch
 * @param longestLease the longest renewable lease, for which a restore waits by default
 * @param fileBytes the size of the file
 */
public record BackupSummary(
        UUID id,
        String mode,
        Instant started,
        Instant finished,
        long topics,
        long entries,
        long fences,
        long changes,
        long omittedLeases,
        long omittedExpiring,
        long highestEpoch,
        Duration longestLease,
        long fileBytes) {}
