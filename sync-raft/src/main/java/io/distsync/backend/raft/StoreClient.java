package io.distsync.backend.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.Change;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.Turns;
import io.distsync.backend.raft.internal.state.Command;
import io.distsync.backend.support.AbstractSyncBackend;
import io.distsync.backend.support.Follower;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.internal.backend.feed.Commits;
import io.distsync.version.Version;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.ratis.util.JavaUtils;

/** Implements the operations of the SPI on a {@link Store}. Thread-safe. Closing it leaves the store running. */
final class StoreClient extends AbstractSyncBackend {

    /** Keeps a renewal with the longest keys below the size limit of a command. */
    private static final int LEASES_PER_COMMAND = 1_000;

    /** A follower decodes a page on the event loop, where commits and heartbeats wait meanwhile. */
    private static final int PAGE_BYTES = 1 << 20;

    private final Store store;
    private final Subscriptions subscriptions;
    private final StoreAdmin admin;

    StoreClient(Store store) {
        super(store.info(), store.loop().scheduler());
        this.store = store;
        this.subscriptions = new Subscriptions(store.loop());
        this.admin = new RaftStoreAdmin(store);
        store.attach(subscriptions);
    }

    @Override
    protected CompletionStage<Page> doRead(String topic, Selection selection) {
        return isolate(store.current()
                .thenCompose(current -> {
                    Optional<Page> page = current.topics().peek(topic, selection, current.logMillis());
                    return page.isPresent()
                            ? completedFuture(page.get())
                            : store.write(new Command.Read(topic, selection));
                })
                .thenApply(Detached::page));
    }

    @Override
    protected CompletionStage<CommitResult> doCommit(Commit commit) {
        return isolate(store.write(new Command.Write(commit)).thenApply(Detached::result));
    }

    @Override
    protected CompletionStage<History> doHistory(String topic, Version after, int limit) {
        return isolate(store.current()
                .thenApply(current -> Detached.history(current.topics().history(topic, after, limit))));
    }

    /** A page shares its bytes with the state, so shortening it after the read costs little. */
    @Override
    protected CompletionStage<Page> readSnapshotPage(String topic, Selection selection) {
        CompletionStage<Page> whole = read(topic, selection);
        return selection instanceof Selection.Range ? isolate(whole.thenApply(StoreClient::shorten)) : whole;
    }

    @Override
    protected CompletionStage<History> readLogPage(String topic, Version after, int limit) {
        return isolate(history(topic, after, limit)
                .thenApply(history -> history instanceof History.Changes page ? shorten(page) : history));
    }

    private static Page shorten(Page page) {
        List<Entry> entries = page.entries();
        int count = 0;
        for (long bytes = 0; count < entries.size() && bytes < PAGE_BYTES; count++) {
            bytes += entries.get(count).payload().knownSize();
        }
        return count == entries.size() ? page : new Page(page.head(), entries.subList(0, count), true);
    }

    private static History shorten(History.Changes page) {
        List<Change> changes = page.changes();
        long bytes = 0;
        for (int i = 0; i < changes.size(); i++) {
            bytes += Commits.bytes(changes.get(i));
            if (bytes >= PAGE_BYTES && changes.get(i).endsCommit()) {
                return new History.Changes(changes.subList(0, i + 1), page.head());
            }
        }
        return page;
    }

    @Override
    protected Runnable attach(String topic, Scope scope, Follower follower) {
        return subscriptions.add(topic, scope, follower);
    }

    @Override
    protected CompletionStage<List<Lease>> doKeepAlive(List<Lease> leases) {
        return isolate(renew(leases, new ArrayList<>()));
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
    protected CompletionStage<Optional<Instant>> doReadClock() {
        return isolate(store.readClock());
    }

    @Override
    public Optional<StoreAdmin> admin() {
        return checked(admin);
    }

    @Override
    public Optional<Turns> turns() {
        return store.turns();
    }

    @Override
    public BackendInfo info() {
        return store.info();
    }

    @Override
    protected void doClose() {
        store.detach(subscriptions);
    }

    /** Returns a stage that fails with the bare exception. Cancelling it does not affect the store. */
    static <R> CompletionStage<R> isolate(CompletionStage<R> operation) {
        CompletableFuture<R> result = new CompletableFuture<>();
        operation.whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(JavaUtils.unwrapCompletionException(failure));
            }
        });
        return result;
    }
}
