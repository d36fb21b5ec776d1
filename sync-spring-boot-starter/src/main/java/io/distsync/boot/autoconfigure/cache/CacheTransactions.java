package io.distsync.boot.autoconfigure.cache;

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

    /** Returns the deferred writes of the caller if they affect the key. */
    default @Nullable DeferredWrites affecting(Object key) {
        return null;
    }
}
