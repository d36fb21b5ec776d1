package io.distsync.internal.recipe.node;

import io.distsync.backup.BackupRule;
import java.util.List;

/** Keeps the list of nodes and their reports out of backups, and keeps a restore from mistaking them for data. */
public final class NodeBackupRule implements BackupRule {

    @Override
    public List<String> prefixes() {
        return List.of(NodeEntry.TOPIC);
    }

    @Override
    public boolean isTransient(String topic) {
        return topic.startsWith(NodeEntry.TOPIC);
    }
}
