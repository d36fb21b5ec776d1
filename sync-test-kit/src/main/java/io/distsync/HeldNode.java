package io.distsync;

import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.Objects.requireNonNull;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.SyncBackend;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A node whose next commit a test can keep from the store. The later writes of its keys then wait together. */
final class HeldNode {

    @Nullable
    SyncService service;

    private volatile CompletableFuture<Void> released = CompletableFuture.completedFuture(null);
    private final AtomicInteger commits = new AtomicInteger();

    SyncService service() {
        return requireNonNull(service);
    }

    SyncBackend wrap(SyncBackend backend) {
        return new ForwardingSyncBackend(backend) {
            @Override
            public boolean acceptsParts() {
                return backend.acceptsParts();
            }

            @Override
            public CompletionStage<CommitResult> commit(Commit commit) {
                commits.incrementAndGet();
                return released.thenCompose(go -> super.commit(commit));
            }
        };
    }

    /** Starts an update that leaves the key unchanged, and holds its commit. */
    void hold(Topic<?> topic, String key) {
        int before = commits.get();
        released = new CompletableFuture<>();
        var unused = service().map(topic).updateAllAsync(List.of(key), entries -> {});
        eventually().until(() -> commits.get() > before);
    }

    /** Releases the commit once the functions of the key that were started before have their results. */
    void release(Topic<?> topic, String key) {
        CompletableFuture<Void> reached = new CompletableFuture<>();
        var last = service().map(topic).updateAllAsync(List.of(key), entries -> reached.complete(null));
        Nodes.join(reached);
        last.cancel(false);
        released.complete(null);
    }
}
