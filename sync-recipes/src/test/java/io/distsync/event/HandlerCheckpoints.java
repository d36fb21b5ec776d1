package io.distsync.event;

import io.distsync.SyncService;
import io.distsync.version.Version;

/** Reads the checkpoint from which the next owner of an event handler would start. */
public final class HandlerCheckpoints {

    private HandlerCheckpoints() {}

    public static Version stored(SyncService service, String store, String handler) {
        return ProjectionRegistry.records(service, store)
                .get(ProjectionDefinition.handlerKey(handler))
                .map(record -> record.value().report().active().position())
                .orElse(Version.ABSENT);
    }
}
