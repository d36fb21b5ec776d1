package io.distsync.internal.service;

import io.distsync.backup.BackupRule;
import java.util.List;

/** Keeps the invalidations of caches out of backups, because all caches are empty after a restore. */
public final class CacheBackupRule implements BackupRule {

    @Override
    public List<String> prefixes() {
        return List.of(TopicCacheStore.TOPIC.name());
    }

    @Override
    public boolean isTransient(String topic) {
        return topic.equals(TopicCacheStore.TOPIC.name());
    }
}
