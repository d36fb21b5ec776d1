package io.distsync.benchmarks.shard;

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
import java.util.concurrent.atomic.AtomicLong;

/** Counts the requests that a node sends to its backend. */
record CountingBackend(SyncBackend backend, Traffic traffic) implements SyncBackend {

    /** Counters that several nodes can share. */
    static final class Traffic {
        final AtomicLong commits = new AtomicLong();
        final AtomicLong renewals = new AtomicLong();
        final AtomicLong reads = new AtomicLong();

        long total() {
            return commits.get() + renewals.get() + reads.get();
        }
    }

    @Override
    public CompletionStage<Page> read(String topic, Selection selection) {
        traffic.reads.incrementAndGet();
        return backend.read(topic, selection);
    }

    @Override
    public CompletionStage<CommitResult> commit(Commit commit) {
        traffic.commits.incrementAndGet();
        return backend.commit(commit);
    }

    @Override
    public CompletionStage<History> history(String topic, Version after, int limit) {
        traffic.reads.incrementAndGet();
        return backend.history(topic, after, limit);
    }

    @Override
    public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        return backend.follow(topic, after, scope, listener);
    }

    @Override
    public CompletionStage<List<Lease>> keepAlive(Collection<Lease> leases) {
        traffic.renewals.addAndGet(leases.size());
        return backend.keepAlive(leases);
    }

    @Override
    public BackendInfo info() {
        return backend.info();
    }

    /** Leaves the backend open for the next member. */
    @Override
    public void close() {}
}
