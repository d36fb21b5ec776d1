package io.distsync.boot.autoconfigure;

import io.distsync.Topic;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.FeedState;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.version.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An in-memory backend whose reported status and reply delay the test controls. */
public final class ControllableBackend implements SyncBackend {

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final Map<String, ChangeListener> listeners = new ConcurrentHashMap<>();
    private volatile @Nullable Instant unreachableSince;
    private volatile BackendInfo.@Nullable Broadcast broadcast;
    private volatile Duration delay = Duration.ZERO;

    /** Reports the store as unreachable since the given time. */
    public void markUnreachable(Instant since) {
        unreachableSince = since;
    }

    /** Delays subsequent replies. Requests still take effect immediately. */
    public void delay(Duration value) {
        delay = value;
    }

    private <A> CompletionStage<A> delayed(CompletionStage<A> reply) {
        Duration currentDelay = delay;
        return currentDelay.isZero()
                ? reply
                : reply.whenCompleteAsync(
                        (value, failure) -> {},
                        CompletableFuture.delayedExecutor(currentDelay.toNanos(), TimeUnit.NANOSECONDS));
    }

    /** Reports a separate broadcast system with the given status. */
    public void broadcast(BackendInfo.Broadcast state) {
        broadcast = state;
    }

    /** Stores an undecodable payload as the state of a topic. */
    public void storeUndecodable(String topic) {
        Version head =
                store.read(topic, Selection.none()).toCompletableFuture().join().head();
        Commit commit = new Commit(
                topic,
                new RequestId(UUID.randomUUID().getMostSignificantBits(), 1),
                head,
                List.of(),
                List.of(Mutation.put("", Payload.ofBytes(new byte[] {'?'}))),
                Selection.none(),
                Topic.of(topic, String.class).options());
        store.commit(commit).toCompletableFuture().join();
    }

    /** Changes the state of a topic's feed. */
    public void feed(String topic, FeedState state) {
        ChangeListener listener = listeners.get(topic);
        if (listener == null) {
            throw new IllegalArgumentException("no subscription to topic " + topic);
        }
        listener.onState(state);
    }

    @Override
    public BackendInfo info() {
        BackendInfo info = store.info();
        return new BackendInfo(
                "controllable", true, info.maxPayloadBytes(), unreachableSince, Map.of("made", "for tests"), broadcast);
    }

    @Override
    public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        listeners.put(topic, listener);
        return store.follow(topic, after, scope, listener);
    }

    @Override
    public CompletionStage<Page> read(String topic, Selection selection) {
        return delayed(store.read(topic, selection));
    }

    @Override
    public CompletionStage<CommitResult> commit(Commit commit) {
        return delayed(store.commit(commit));
    }

    @Override
    public CompletionStage<History> history(String topic, Version after, int limit) {
        return delayed(store.history(topic, after, limit));
    }

    @Override
    public CompletionStage<List<Lease>> keepAlive(Collection<Lease> leases) {
        return delayed(store.keepAlive(leases));
    }

    @Override
    public void close() {
        store.close();
    }
}
