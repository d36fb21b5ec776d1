package io.distsync.cache;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A load that the callers of one node share. */
final class SharedLoad<V> {

    final CacheKey key;
    final CompletableFuture<Result<V>> result = new CompletableFuture<>();
    /** The thread that is inside the loader, and must therefore not wait for the result. */
    volatile @Nullable Thread loaderThread;

    SharedLoad(CacheKey key) {
        this.key = key;
    }

    /**
     * The value of a load.
     *
     * @param currentAt the logical time at which the value was current. A call that began later must not use it
     */
    record Result<V>(CacheLookup.Hit<V> hit, long currentAt) {}
}
