package io.distsync.backend.raft;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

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
import io.distsync.backend.support.Follower;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.ServiceClosedException;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.ratis.util.JavaUtils;

/** Implements the five operations of the SPI on a {@link Store}. Thread-safe. Closing it leaves the store running. */
final class StoreClient implements SyncBackend {

    /** Keeps a renewal with the longest keys below the size limit of a command. */
    private static final int LEASES_PER_COMMAND = 1_000;

    private final Store store;
    private final Subscriptions subscriptions;
    private final int maxPayloadBytes;
    private volatile boolean closed;

    StoreClient(Store store) {
        this.store = store;
        this.subscriptions = new Subscriptions(store.loop());
        this.maxPayloadBytes = store.info().maxPayloadBytes();
        store.attach(subscriptions);
    }

    @Override
    public CompletionStage<Page> read(String topic, Selection selection) {
        Limits.checkTopic(topic);
        requireNonNull(selection, "selection");
        return call(() -> store.current()
                .thenCompose(current -> {
                    Optional<Page> page = current.topics().peek(topic, selection, current.logMillis());
                    return page.isPresent()
                            ? completedFuture(page.get())
                            : store.write(new Command.Read(topic, selection));
                })
                .thenApply(Detached::page));
    }

    @Override
    public CompletionStage<CommitResult> commit(Commit commit) {
        Limits.checkTopic(commit.topic());
        long bytes = commit.payloadBytes();
        if (bytes > maxPayloadBytes) {
            throw new IllegalArgumentException("payloads of a commit may have at most " + maxPayloadBytes
                    + " bytes, but this one for topic '" + commit.topic() + "' has " + bytes);
        }
        return call(() -> store.write(new Command.Write(commit)).thenApply(Detached::result));
    }

    @Override
    public CompletionStage<History> history(String topic, Version after, int limit) {
        Limits.checkTopic(topic);
        requireNonNull(after, "after");
        if (limit < 1) {
            throw new IllegalArgumentException("limit of a history page must be positive, but is " + limit);
        }
        return call(() -> store.current()
                .thenApply(current -> Detached.history(current.topics().history(topic, after, limit))));
    }

    @Override
    public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        Limits.checkTopic(topic);
        Follower follower = new Follower(
                topic,
                after,
                scope,
                listener,
                selection -> read(topic, selection),
                (position, limit) -> history(topic, position, limit),
                store.loop().scheduler());
        Subscription subscription = subscriptions.add(topic, scope, follower);
        if (closed) {
            subscription.close();
            throw new ServiceClosedException("the backend is closed; topic '" + topic + "' cannot be followed");
        }
        return subscription;
    }

    @Override
    public CompletionStage<List<Lease>> keepAlive(Collection<Lease> leases) {
        List<Lease> all = List.copyOf(leases);
        all.forEach(lease -> Limits.checkTopic(lease.topic()));
        return call(() -> renew(all, new ArrayList<>()));
    }

    private CompletionStage<List<Lease>> renew(List<Lease> remaining, List<Lease> gone) {
        if (remaining.isEmpty()) {
            return completedFuture(gone);
        }
        int count = Math.min(remaining.size(), LEASES_PER_COMMAND);
        return store.write(new Command.Renew(remaining.subList(0, count))).thenCompose(lost -> {
            gone.addAll(lost);
            return renew(remaining.subList(count, remaining.size()), gone)
                    .exceptionallyCompose(failure ->
                            failedFuture(new OutcomeUnknownException("only some of the leases were renewed", failure)));
        });
    }

    @Override
    public BackendInfo info() {
        return store.info();
    }

    @Override
    public void close() {
        closed = true;
        store.detach(subscriptions);
        subscriptions.close();
    }

    /** Runs an operation. Its stage fails with the bare exception, and cancelling it does not affect the store. */
    private <R> CompletionStage<R> call(Supplier<CompletionStage<R>> operation) {
        if (closed) {
            return failedFuture(new ServiceClosedException("the backend is closed"));
        }
        CompletableFuture<R> result = new CompletableFuture<>();
        operation.get().whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(JavaUtils.unwrapCompletionException(failure));
            }
        });
        return result;
    }
}
