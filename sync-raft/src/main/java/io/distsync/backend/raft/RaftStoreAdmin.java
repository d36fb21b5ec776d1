package io.distsync.backend.raft;

import static io.distsync.backend.raft.StoreClient.isolate;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distsync.backend.FenceListing;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.StoreSnapshot;
import io.distsync.backend.TimedPage;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.backend.TopicPart;
import io.distsync.backend.raft.internal.state.Command;
import io.distsync.backend.raft.internal.state.StateSnapshot;
import io.distsync.backend.support.TopicStore;
import io.distsync.backend.support.TopicStores;
import io.distsync.error.DeadlineExceededException;
import io.distsync.internal.message.Text;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements {@link StoreAdmin} on a {@link Store}. The reads are linearizable. Thread-safe. */
final class RaftStoreAdmin implements StoreAdmin {

    private final Store store;

    RaftStoreAdmin(Store store) {
        this.store = store;
    }

    @Override
    public CompletionStage<TopicListing> listTopics(TopicFilter filter, @Nullable String cursor, int limit) {
        if (cursor != null && !Limits.isTopic(cursor)) {
            throw new IllegalArgumentException("cursor '" + Text.quote(cursor) + "' is not from a page of topics");
        }
        return isolate(store.current()
                .thenCompose(current -> store.scan(() -> current.topics().list(filter, cursor, limit))));
    }

    @Override
    public CompletionStage<Optional<TopicDetails>> describe(String topic) {
        return inspect(topic, Optional.empty(), TopicStore::describe);
    }

    @Override
    public CompletionStage<Version> positionBefore(String topic, int changes) {
        return inspect(topic, Version.ABSENT, found -> found.positionBefore(changes));
    }

    @Override
    public CompletionStage<FenceListing> listFences(String topic, @Nullable String cursor, int limit) {
        return inspect(topic, new FenceListing(Map.of(), null), found -> found.listFences(cursor, limit));
    }

    private <R> CompletionStage<R> inspect(String topic, R ifAbsent, Function<TopicStore, R> read) {
        return isolate(store.current().thenApply(current -> current.topics().inspect(topic, ifAbsent, read)));
    }

    @Override
    public CompletionStage<Page> peek(String topic, Selection selection, int maxBytes) {
        return peekTimed(topic, selection, maxBytes).thenApply(TimedPage::page);
    }

    @Override
    public CompletionStage<TimedPage> peekTimed(String topic, Selection selection, int maxBytes) {
        return isolate(store.current()
                .thenCompose(current -> logTimeIfOverdue(topic, current)
                        .thenApply(logged -> Detached.timedPage(current.topics()
                                .inspect(
                                        topic,
                                        TimedPage.NOTHING,
                                        found -> found.inspectTimed(selection, maxBytes, current.logMillis()))))));
    }

    /** A new leader continues from the last logged time, so it could otherwise revive an entry that a page has omitted. */
    private CompletionStage<?> logTimeIfOverdue(String topic, ReadBarrier.Current current) {
        long due = current.topics().inspect(topic, Long.MAX_VALUE, TopicStore::nextDueMillis);
        return due <= current.logMillis() && current.topics().logMillis() < current.logMillis()
                ? store.write(new Command.Sweep(List.of()))
                : completedFuture(null);
    }

    @Override
    public CompletionStage<Boolean> load(TopicPart part) {
        return isolate(store.write(new Command.Load(part)));
    }

    @Override
    public CompletionStage<Void> raiseEpoch(long minimum) {
        return isolate(store.write(new Command.RaiseEpoch(minimum)).thenAccept(opened -> {}));
    }

    @Override
    public CompletionStage<Long> readEpochFloor() {
        return isolate(store.current().thenApply(current -> current.topics().epochFloor()));
    }

    @Override
    public CompletionStage<Boolean> purge(String topic, Version head, long idleMillis) {
        return head.isAbsent()
                ? completedFuture(false)
                : isolate(store.write(new Command.Purge(topic, head, idleMillis)));
    }

    /** Copies this member's state between two log entries. The other members take no part. */
    @Override
    public Optional<StoreSnapshot> openSnapshot() {
        try {
            ReadBarrier.Current current = store.current().toCompletableFuture().get();
            StateSnapshot state = current.topics().snapshot();
            long now = Math.max(current.logMillis(), state.logMillis());
            return Optional.of(new Detached.Snapshot(TopicStores.snapshotOf(state.topics(), now)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DeadlineExceededException("the wait for a snapshot was interrupted", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        }
    }
}
