package io.distsync.boot.autoconfigure;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.version.Version;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An in-memory backend that injects failures and counts requests. */
public final class SilentBackend extends ForwardingSyncBackend {

    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger renewals = new AtomicInteger();
    private volatile @Nullable Supplier<? extends RuntimeException> refusal;
    private volatile @Nullable Supplier<? extends RuntimeException> lostReply;

    public SilentBackend() {
        this(LocalSyncBackend.create());
    }

    public SilentBackend(SyncBackend store) {
        super(store);
    }

    /** Fails every request before it takes effect. {@code null} clears the fault. */
    public void refuse(@Nullable Supplier<? extends RuntimeException> failure) {
        refusal = failure;
    }

    /** Fails every accepted request after it takes effect. {@code null} clears the fault. */
    public void loseReplies(@Nullable Supplier<? extends RuntimeException> failure) {
        lostReply = failure;
    }

    /** Returns the number of read, commit and history requests. */
    public int requests() {
        return requests.get();
    }

    public int renewals() {
        return renewals.get();
    }

    private <R> CompletionStage<R> withFaults(Supplier<CompletionStage<R>> request) {
        Supplier<? extends RuntimeException> refused = refusal;
        if (refused != null) {
            return CompletableFuture.failedFuture(refused.get());
        }
        CompletionStage<R> result = request.get();
        Supplier<? extends RuntimeException> lost = lostReply;
        return lost == null ? result : CompletableFuture.failedFuture(lost.get());
    }

    @Override
    public CompletionStage<Page> read(String topic, Selection selection) {
        requests.incrementAndGet();
        return withFaults(() -> super.read(topic, selection));
    }

    @Override
    public CompletionStage<CommitResult> commit(Commit commit) {
        requests.incrementAndGet();
        return withFaults(() -> super.commit(commit));
    }

    @Override
    public CompletionStage<History> history(String topic, Version after, int limit) {
        requests.incrementAndGet();
        return withFaults(() -> super.history(topic, after, limit));
    }

    @Override
    public CompletionStage<List<Lease>> keepAlive(Collection<Lease> leases) {
        renewals.incrementAndGet();
        return withFaults(() -> super.keepAlive(leases));
    }

    /** Offers no inventory, because its requests would bypass the faults. */
    @Override
    public Optional<StoreAdmin> admin() {
        return Optional.empty();
    }

    @Override
    public SyncBackend unwrap() {
        return this;
    }

    @Override
    public BackendInfo info() {
        return BackendInfo.of("silent");
    }
}
