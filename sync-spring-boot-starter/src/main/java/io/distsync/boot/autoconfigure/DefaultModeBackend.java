package io.distsync.boot.autoconfigure;

import io.distsync.TopicOwner.Trait;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.CacheStore;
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
import io.distsync.internal.log.LogEvent;
import io.distsync.version.Version;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps the local backend of an application that has not set {@code sync.mode}, and warns at the first attempt to
 * coordinate with other nodes. Annotations, recipes and adapters make that attempt with a commit, and the import of the
 * configuration follows its topic.
 */
final class DefaultModeBackend implements SyncBackend {

    private static final Logger log = LoggerFactory.getLogger(DefaultModeBackend.class);

    private final SyncBackend backend;
    private final AtomicBoolean warned = new AtomicBoolean();

    DefaultModeBackend(SyncBackend backend) {
        this.backend = backend;
    }

    @Override
    public CompletionStage<CommitResult> commit(Commit commit) {
        if (!warned.get() && Trait.COORDINATES_BY_WRITING.appliesTo(commit.topic())) {
            warnOnce(commit.topic());
        }
        return backend.commit(commit);
    }

    private void warnOnce(String topic) {
        if (warned.compareAndSet(false, true)) {
            LogEvent.MODE_NOT_SET
                    .on(log)
                    .log(
                            "'{}' exists only in this process, because sync.mode is not set. Each instance of the"
                                    + " application has its own locks, permits, leaders, shards, registry and"
                                    + " configuration. Set sync.mode to jdbc, redis, kafka or raft, or to local if only one"
                                    + " instance runs",
                            topic);
        }
    }

    @Override
    public CompletionStage<Page> read(String topic, Selection selection) {
        return backend.read(topic, selection);
    }

    @Override
    public CompletionStage<History> history(String topic, Version after, int limit) {
        return backend.history(topic, after, limit);
    }

    @Override
    public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        if (Trait.COORDINATES_BY_FOLLOWING.appliesTo(topic)) {
            warnOnce(topic);
        }
        return backend.follow(topic, after, scope, listener);
    }

    @Override
    public CompletionStage<List<Lease>> keepAlive(Collection<Lease> leases) {
        return backend.keepAlive(leases);
    }

    @Override
    public Optional<CacheStore> openCacheStore() {
        return backend.openCacheStore();
    }

    @Override
    public CompletionStage<Optional<Instant>> readClock() {
        return backend.readClock();
    }

    @Override
    public SyncBackend unwrap() {
        return backend.unwrap();
    }

    @Override
    public BackendInfo info() {
        return backend.info();
    }

    @Override
    public void close() {
        backend.close();
    }
}
