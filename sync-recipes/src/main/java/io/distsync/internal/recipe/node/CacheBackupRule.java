package io.distsync.internal.recipe.node;

import io.distsync.backup.BackupRule;
import java.util.List;

/** Keeps the invalidations of caches out of backups, because all caches are empty after a restore. */
public final class CacheBackupRule implements BackupRule {

    /** The topic of {@code TopicCacheStore}. Its name is part of the stored format. */
    private static final String TOPIC = "sync-cache-invalidations";

    @Override
    public List<String> prefixes() {
        return List.of(TOPIC);
    }

    @Override
    public boolean isTransient(String topic) {
        return topic.equals(TOPIC);
    }
}
