package io.distsync.transaction;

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
import io.distsync.error.NotAppliedException;
import io.distsync.internal.concurrent.TransactionWatch;
import io.distsync.version.Version;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adapts blocking reads and commits to the backend that the engine expects, for the duration of one call. Every stage is
 * already complete, so the engine stays on the calling thread.
 *
 * <p>The first failure ends the call. The engine receives a substitute that it never retries, and the caller receives the
 * original exception.
 */
abstract class BlockingBackend implements SyncBackend, TransactionWatch.Joined {

    private @Nullable RuntimeException failure;

    abstract Page readNow(String topic, Selection selection);

    abstract CommitResult commitNow(Commit commit);

    /** Returns the result of the call, unless one of its requests has failed. */
    final <R> R run(Supplier<R> call) {
        R result;
        try {
            result = call.get();
        } catch (RuntimeException e) {
            throw failure == null ? e : failure;
        }
        if (failure != null) {
            throw failure; // The call has tolerated the failure, but the transaction may not.
        }
        return result;
    }

    @Override
    public final CompletionStage<Page> read(String topic, Selection selection) {
        return request(() -> readNow(topic, selection));
    }

    @Override
    public final CompletionStage<CommitResult> commit(Commit commit) {
        return request(() -> commitNow(commit));
    }

    private <R> CompletionStage<R> request(Supplier<R> request) {
        if (failure == null) {
            try {
                return CompletableFuture.completedFuture(request.get());
            } catch (RuntimeException e) {
                failure = e;
            }
        }
        return CompletableFuture.failedFuture(new NotAppliedException("a request of the transaction failed", failure));
    }

    @Override
    public final CompletionStage<History> history(String topic, Version after, int limit) {
        throw new UnsupportedOperationException("a transaction does not read the log");
    }

    @Override
    public final Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        throw new UnsupportedOperationException("a transaction has no subscriptions");
    }

    @Override
    public final CompletionStage<List<Lease>> keepAlive(Collection<Lease> leases) {
        throw new UnsupportedOperationException("a transaction does not renew leases");
    }

    @Override
    public final void close() {}
}
