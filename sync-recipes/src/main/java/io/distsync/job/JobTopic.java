package io.distsync.job;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import org.jspecify.annotations.Nullable;

/** Opens the map of the jobs on first use, so that a service without jobs has no such topic. Thread-safe. */
final class JobTopic implements AutoCloseable {

    private final SyncService service;
    private final Topic<StoredJobEntry> topic;
    private @Nullable SyncMap<StoredJobEntry> map;

    JobTopic(SyncService service, String name) {
        this.service = service;
        this.topic = Topic.of(name, StoredJobEntry.class);
    }

    String name() {
        return topic.name();
    }

    synchronized SyncMap<StoredJobEntry> map() {
        if (map == null) {
            map = service.map(topic);
        }
        return map;
    }

    @Override
    public void close() {
        SyncMap<StoredJobEntry> opened;
        synchronized (this) {
            opened = map;
        }
        if (opened != null) {
            opened.close();
        }
    }
}
