package example;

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
import io.distsync.version.Version;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** A backend that passes each call to another backend. */
record WrappingBackend(SyncBackend store) implements SyncBackend {

    @Override
    public CompletionStage<Page> read(String topic, Selection selection) {
        return store.read(topic, selection);
    }

    @Override
    public CompletionStage<CommitResult> commit(Commit commit) {
        return store.commit(commit);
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
        return store.info();
    }

    @Override
    public void close() {
        store.close();
    }
}
