package io.distsync.boot.internal.cache;

import io.distsync.cache.SyncCache;
import io.distsync.internal.recipe.cache.DeferrableCache;
import io.distsync.internal.recipe.cache.PinnedKey;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The writes that begin inside one {@code @CachePut} call after a commit, such as those of a transactional event listener.
 * They may be newer than the result of the call, although Spring puts that result last. Thread-safe.
 */
final class LaterWrites {

    /** Bounds the memory of a long call. Beyond it, every key counts as written. */
    private static final int MAX_WRITES = 1_000;

    /** A write without an id affects the whole cache. */
    private record Written(String cache, @Nullable String id) {}

    private final Set<Written> written = new HashSet<>();

    synchronized void add(SyncCache<?, ?> cache, CacheWrite write) {
        if (written.size() < MAX_WRITES) {
            written.add(new Written(cache.name(), write instanceof CacheWrite.Keyed keyed ? id(cache, keyed) : null));
        }
    }

    synchronized boolean supersede(SyncCache<?, ?> cache, CacheWrite.Put put) {
        return written.size() >= MAX_WRITES
                || written.contains(new Written(cache.name(), null))
                || (!written.isEmpty() && written.contains(new Written(cache.name(), id(cache, put))));
    }

    private static @Nullable String id(SyncCache<?, ?> cache, CacheWrite.Keyed write) {
        PinnedKey key = ((DeferrableCache<?>) cache).pin(write.key());
        return key.clearsOnWrite() ? null : key.id();
    }
}
