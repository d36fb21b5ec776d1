package io.distsync.boot.internal.cache;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Connects one cache to the transaction of the calling thread. The default methods ignore transactions. */
interface CacheTransactions {

    CacheTransactions NONE = new CacheTransactions() {};

    /** Returns whether the caller may see changes that are not committed yet. */
    default boolean seesUncommittedData() {
        return false;
    }

    /** Defers a write until the commit, or returns {@code false} if the caller must apply it now. */
    default boolean defer(CacheWrite write) {
        return false;
    }

    /** Evicts a key unless the transaction commits. */
    default void evictOnRollback(Object key) {}

    /** Returns a handle for writes that belong to the caller's transaction but arrive later, or {@code null}. */
    default DeferredWrites.@Nullable Handle join() {
        return null;
    }

    /** Returns a future that completes when the writes that the caller has deferred are applied. */
    default CompletableFuture<?> whenApplied() {
        return CompletableFuture.completedFuture(null);
    }

    /** Returns the deferred writes of the caller if they affect the key. */
    default @Nullable DeferredWrites affecting(Object key) {
        return null;
    }
}
