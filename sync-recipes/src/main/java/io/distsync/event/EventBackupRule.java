package io.distsync.event;

import io.distsync.backup.BackupRule;
import java.util.List;

/**
 * Makes a backup read checkpoints and read models before their event stores, so that none is ahead of its events. A backup finds this
 * class as a service. Applications do not use it.
 */
public final class EventBackupRule implements BackupRule {

    /** Creates the rule. */
    public EventBackupRule() {}

    @Override
    public List<String> prefixes() {
        return List.of(ProjectionRegistry.OWNER.prefix(), MapReadModel.OWNER.prefix(), EventLog.OWNER.prefix());
    }

    /** Returns false, because the only leases are those of receipts. */
    @Override
    public boolean hasHolders() {
        return false;
    }

    @Override
    public Inspection inspect(Source source) {
        return new CheckpointInspection(source);
    }
}
