package io.distsync.job;

import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.version.Version;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** A node's connection to any store. It counts calls, delays writes, and replaces the wall clock of the store. */
final class JobConnection extends ForwardingSyncBackend {

    final AtomicInteger calls = new AtomicInteger();
    final AtomicInteger subscriptions = new AtomicInteger();
    final AtomicInteger commitsSent = new AtomicInteger();
    final AtomicInteger commitsEnded = new AtomicInteger();
    final AtomicInteger renewalsEnded = new AtomicInteger();

    private final Supplier<Optional<Instant>> storeClock;
    private volatile CompletableFuture<Void> healed = CompletableFuture.completedFuture(null);
    private volatile int lastCommit;

    JobConnection(SyncBackend backend, Supplier<Optional<Instant>> storeClock) {
        super(backend);
        this.storeClock = storeClock;
    }

    /** Holds back all commits and renewals. They reach the store after {@link #heal}, like delayed packets. */
    void cut() {
        healed = new CompletableFuture<>();
    }

    /** Lets one more commit pass, and then cuts the connection. */
    void cutAfterNextCommit() {
        lastCommit = commitsSent.get() + 1;
    }

    void heal() {
        healed.complete(null);
    }

    @Override
    public CompletionStage<CommitResult> commit(Commit commit) {
        calls.incrementAndGet();
        CompletableFuture<Void> gate = healed;
        if (commitsSent.incrementAndGet() == lastCommit) {
            cut();
        }
        return gate.thenCompose(open -> super.commit(commit))
                .whenComplete((result, failure) -> commitsEnded.incrementAndGet());
    }

    @Override
    public CompletionStage<List<Lease>> keepAlive(Collection<Lease> leases) {
        calls.incrementAndGet();
        return healed.thenCompose(open -> super.keepAlive(leases))
                .whenComplete((gone, failure) -> renewalsEnded.incrementAndGet());
    }

    @Override
    public CompletionStage<Page> read(String topic, Selection selection) {
        calls.incrementAndGet();
        return super.read(topic, selection);
    }

    @Override
    public CompletionStage<History> history(String topic, Version after, int limit) {
        calls.incrementAndGet();
        return super.history(topic, after, limit);
    }

    @Override
    public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        calls.incrementAndGet();
        subscriptions.incrementAndGet();
        return super.follow(topic, after, scope, listener);
    }

    @Override
    public CompletionStage<Optional<Instant>> readClock() {
        calls.incrementAndGet();
        return CompletableFuture.completedFuture(storeClock.get());
    }
}
