package io.distsync.job;

import io.distsync.backup.BackupRule;
import java.util.List;

/**
 * Makes a backup read the jobs before the application's topics. A run whose effects the backup lacks therefore repeats after a
 * restore. A backup finds this class as a service. Applications do not use it.
 */
public final class JobBackupRule implements BackupRule {

    /** Creates the rule. */
    public JobBackupRule() {}

    @Override
    public List<String> prefixes() {
        return List.of(SyncJobs.OWNER.prefix());
    }
}
