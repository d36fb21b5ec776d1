package com.example.shelf;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.autoconfigure.SyncProperties;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connection to a shelf, which outlives it. */
final class ShelfBackend extends ForwardingSyncBackend {

    static final Map<String, LocalSyncBackend> SHELVES = new ConcurrentHashMap<>();

    private static final Logger log = LoggerFactory.getLogger(ShelfBackend.class);

    private final int maxPayloadBytes;

    ShelfBackend(ShelfProperties shelf, SyncProperties sync) {
        super(find(shelf));
        maxPayloadBytes = Math.toIntExact(sync.maxPayloadSize().toBytes());
        ShelfLogEvent.OPENED.on(log).log("Opened the shelf {}", shelf.name());
    }

    private static LocalSyncBackend find(ShelfProperties shelf) {
        LocalSyncBackend found = SHELVES.get(shelf.name());
        if (found == null) {
            throw new SyncConfigurationException("There is no shelf '" + shelf.name() + "'.", "Build the shelf.");
        }
        return found;
    }

    @Override
    public BackendInfo info() {
        return new BackendInfo("book-shelf", true, maxPayloadBytes, null, Map.of());
    }

    @Override
    public void close() {}
}
