package io.distsync.backend.local;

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
import io.distsync.backend.support.TopicStore;
import io.distsync.backend.support.TopicStores;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The {@link StoreAdmin} of a {@link LocalSyncBackend}. Each topic is accessed under its monitor. */
record LocalAdmin(LocalSyncBackend backend, TopicStores topics, ConsistentSnapshots snapshots) implements StoreAdmin {

    @Override
    public CompletionStage<TopicListing> listTopics(TopicFilter filter, @Nullable String cursor, int limit) {
        if (cursor != null && !Limits.isTopic(cursor)) {
            throw new IllegalArgumentException("the cursor is malformed; pass the one of the previous page");
        }
        return CompletableFuture.completedFuture(topics.list(
                filter, cursor, limit, topic -> backend.inExisting(topic, false, store -> !store.isUnused())));
    }

    @Override
    public CompletionStage<Optional<TopicDetails>> describe(String topic) {
        return CompletableFuture.completedFuture(backend.inExisting(topic, Optional.empty(), TopicStore::describe));
    }

    @Override
    public CompletionStage<Page> peek(String topic, Selection selection, int maxBytes) {
        return peekTimed(topic, selection, maxBytes).thenApply(TimedPage::page);
    }

    @Override
    public CompletionStage<TimedPage> peekTimed(String topic, Selection selection, int maxBytes) {
        return CompletableFuture.completedFuture(backend.inExisting(
                topic, TimedPage.NOTHING, store -> store.inspectTimed(selection, maxBytes, backend.now(store))));
    }

    @Override
    public CompletionStage<Version> positionBefore(String topic, int changes) {
        return CompletableFuture.completedFuture(
                backend.inExisting(topic, Version.ABSENT, store -> store.positionBefore(changes)));
    }

    @Override
    public CompletionStage<FenceListing> listFences(String topic, @Nullable String cursor, int limit) {
        return CompletableFuture.completedFuture(
                backend.inExisting(topic, new FenceListing(Map.of(), null), store -> store.listFences(cursor, limit)));
    }

    @Override
    public CompletionStage<Boolean> load(TopicPart part) {
        topics.raiseEpoch(part.head().epoch() + 1);
        boolean[] applied = new boolean[1];
        backend.inTopic(part.topic(), store -> applied[0] = topics.load(store, part, backend.wallMillis()));
        return CompletableFuture.completedFuture(applied[0]);
    }

    @Override
    public CompletionStage<Long> readEpochFloor() {
        return CompletableFuture.completedFuture(
                Math.max(topics.epochs().opened(), topics.epochs().dropped()));
    }

    @Override
    public CompletionStage<Void> raiseEpoch(long minimum) {
        topics.raiseEpoch(minimum);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Boolean> purge(String topic, Version head, long idleMillis) {
        return CompletableFuture.completedFuture(backend.purge(topic, head, idleMillis));
    }

    @Override
    public Optional<StoreSnapshot> openSnapshot() {
        long now = backend.wallMillis();
        return Optional.of(TopicStores.snapshotOf(snapshots.take(), now));
    }
}
