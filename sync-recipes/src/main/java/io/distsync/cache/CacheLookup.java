package io.distsync.cache;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The result of {@link SyncCache#lookup}. */
public sealed interface CacheLookup<V> {

    /** The cache has an entry for the key. */
    non-sealed interface Hit<V> extends CacheLookup<V> {

        /** Returns the value, which is {@code null} for a negative entry. */
        @Nullable
        V value();
    }

    /**
     * The cache has no entry for the key. The miss carries the token for storing a value that is loaded afterwards. Any
     * thread may use it. It holds no resources, so a caller may also drop it.
     */
    non-sealed interface Miss<V> extends CacheLookup<V> {

        /**
         * Stores the loaded value, unless the key was written, evicted or filled since the lookup. A rejected value
         * may be newer than the next hit, until the eviction for its change arrives.
         *
         * @return whether the cache accepted the value
         */
        boolean fill(@Nullable V value);

        /** Behaves like {@link #fill} without blocking. */
        CompletableFuture<Boolean> fillAsync(@Nullable V value);

        /**
         * Stores a loaded value that the caller uses even if the cache rejects it. A rejection also removes a different
         * entry and rejects the load in progress, so later reads on this node return no older value.
         *
         * <p>This is a plain {@link #fill} if other callers were not waiting for this load: after {@link #abandon} or
         * {@link CacheOptions#loadWait()}, beside an earlier load, and during an outage.
         */
        CompletableFuture<Void> fillOrEvictAsync(@Nullable V value);

        /**
         * Stores a value that may be either the result of a load or a change of the source. Unlike a fill, this always
         * invalidates other nodes. If the key was written since the lookup, the value may be outdated, so it lives only
         * for {@link CacheOptions#settlingTimeToLive()}.
         */
        CompletableFuture<Void> putAsync(@Nullable V value);

        /** Ends the wait of other callers for this load. Does not block. A later {@link #fill} remains valid. */
        void abandon();
    }
}
