package io.distsync.backup;

import java.time.Instant;
import java.util.UUID;

/**
 * A complete backup, as the {@linkplain SyncBackups#history() history} of its store lists it. The times and numbers are those of its
 * {@link BackupSummary}.
 */
public record BackupRecord(
        UUID id, BackupOrigin origin, Instant started, Instant finished, long topics, long entries, long fileBytes) {}
