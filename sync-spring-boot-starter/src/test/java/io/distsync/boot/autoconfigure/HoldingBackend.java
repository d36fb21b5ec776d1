package io.distsync.boot.autoconfigure;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.version.Version;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** An in-memory backend that serializes values, and opens subscriptions only when the test allows it. */
public final class HoldingBackend extends ForwardingSyncBackend {

    private final List<ChangeListener> held = new CopyOnWriteArrayList<>();
    private volatile CompletableFuture<Void> released = CompletableFuture.completedFuture(null);
    private volatile @Nullable Instant unreachableSince;
    private volatile Map<String, String> details = Map.of();

    public HoldingBackend() {
        super(LocalSyncBackend.create());
    }

    /** Holds back the subscriptions that are opened from now on. */
    public void hold() {
        released = new CompletableFuture<>();
    }

    /** Returns the listeners of the subscriptions that were held back. */
    public List<ChangeListener> held() {
        return held;
    }

    public void release() {
        released.complete(null);
    }

    /** Reports an outage, or its end for {@code null}. */
    public void markUnreachable(@Nullable Instant since) {
        unreachableSince = since;
        details = Map.of();
    }

    /** Reports that the store refuses this node, until the next call of {@link #markUnreachable}. */
    public void markRefused() {
        details = Map.of(BackendInfo.REFUSED, "true");
        unreachableSince = Instant.EPOCH;
    }

    @Override
    public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        if (!released.isDone()) {
            held.add(listener);
        }
        CompletableFuture<Subscription> opened = released.thenApply(go -> super.follow(topic, after, scope, listener));
        return () -> {
            var unused = opened.thenAccept(Subscription::close);
        };
    }

    @Override
    public BackendInfo info() {
        return new BackendInfo("holding", true, super.info().maxPayloadBytes(), unreachableSince, details);
    }
}
