package com.example.shelf;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.version.Version;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connection to a shelf, which outlives it. */
final class ShelfBackend implements SyncBackend {

    static final Map<String, LocalSyncBackend> SHELVES = new ConcurrentHashMap<>();

    private static final Logger log = LoggerFactory.getLogger(ShelfBackend.class);

    private final LocalSyncBackend store;
    private final int maxPayloadBytes;

    ShelfBackend(ShelfProperties shelf, SyncProperties sync) {
        LocalSyncBackend found = SHELVES.get(shelf.name());
        if (found == null) {
            throw new SyncConfigurationException("There is no shelf '" + shelf.name() + "'.", "Build the shelf.");
        }
        store = found;
        maxPayloadBytes = Math.toIntExact(sync.maxPayloadSize().toBytes());
        ShelfLogEvent.OPENED.on(log).log("Opened the shelf {}", shelf.name());
    }

    @Override
    public CompletionStage<CommitResult> commit(Commit commit) {
        return store.commit(commit);
    }

    @Override
    public CompletionStage<Page> read(String topic, Selection selection) {
        return store.read(topic, selection);
    }

    @Override
    public CompletionStage<History> history(String topic, Version after, int limit) {
        return store.history(topic, after, limit);
    }

    @Override
    public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        return store.follow(topic, after, scope, listener);
    }

    @Override
    public CompletionStage<List<Lease>> keepAlive(Collection<Lease> leases) {
        return store.keepAlive(leases);
    }

    @Override
    public BackendInfo info() {
        return new BackendInfo("book-shelf", true, maxPayloadBytes, null, Map.of());
    }

    @Override
    public void close() {}
}
