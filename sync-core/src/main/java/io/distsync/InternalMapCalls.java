package io.distsync;

import io.distsync.backend.Lease;
import io.distsync.backend.Selection;
import io.distsync.concurrent.AdaptiveYield;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asynchronous {@link SyncMap} calls that continue on a given executor, usually a {@link
 * io.distsync.concurrent.HelpingWaiter}. Internal: public for the recipes, not for applications.
 *
 * <p>The executor processes the store's reply and completes the future. It receives these tasks from I/O threads, so it must
 * neither run a task inline nor reject it. Other commits to the topic wait until the task has run.
 *
 * <p>If the executor is {@code null}, or if the map does not come from a {@link SyncService}, each method makes the ordinary
 * asynchronous call.
 */
public final class InternalMapCalls {

    private InternalMapCalls() {}

    /** Returns the yielding for callers that wait for the map's store. */
    public static AdaptiveYield yielding(SyncMap<?> map) {
        return map instanceof DefaultSyncMap<?> internal ? internal.context().yielding() : AdaptiveYield.NEVER;
    }

    /** Commits as {@link SyncMap#commitAsync(Consumer)} does, and continues on the executor. */
    public static <V> CompletableFuture<CommitOutcome<V>> commitAsync(
            SyncMap<V> map, Consumer<CommitBuilder<V>> commit, @Nullable Executor executor) {
        return executor != null && map instanceof DefaultSyncMap<V> internal
                ? internal.commitOperation(commit).start(executor)
                : map.commitAsync(commit);
    }

    /** Reads as {@link SyncMap#readAsync(Selection)} does, and continues on the executor. */
    public static <V> CompletableFuture<MapPage<V>> readAsync(
            SyncMap<V> map, Selection selection, @Nullable Executor executor) {
        return executor != null && map instanceof DefaultSyncMap<V> internal
                ? internal.readOperation(selection).start(executor)
                : map.readAsync(selection);
    }

    /** Renews leases as {@link SyncMap#keepAliveAsync(Collection)} does, and continues on the executor. */
    public static CompletableFuture<List<Lease>> keepAliveAsync(
            SyncMap<?> map, Collection<Lease> leases, @Nullable Executor executor) {
        return executor != null && map instanceof DefaultSyncMap<?> internal
                ? internal.renewOperation(leases).start(executor)
                : map.keepAliveAsync(leases);
    }
}
