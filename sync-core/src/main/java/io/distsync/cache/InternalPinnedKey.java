package io.distsync.cache;

import java.util.concurrent.CompletableFuture;

/**
 * A key as it was at one moment, for a write that takes place later. Internal: this type serves the Spring Boot
 * starter, and may change in any release.
 */
public final class InternalPinnedKey {

    private final DefaultSyncCache<?, ?> cache;
    private final CacheKey key;

    private InternalPinnedKey(DefaultSyncCache<?, ?> cache, Object key) {
        this.cache = cache;
        this.key = cache.keyEncoder.encode(key);
    }

    /**
     * Pins a key of a cache that {@link SyncCaches} has opened.
     *
     * @throws IllegalArgumentException if the cache refuses the key
     */
    public static InternalPinnedKey of(SyncCache<?, ?> cache, Object key) {
        return new InternalPinnedKey(
                cache instanceof CopyingCache<?, ?> copying ? copying.cache : (DefaultSyncCache<?, ?>) cache, key);
    }

    /** Returns the id of the key. The cache holds at most one entry for each id. */
    public String id() {
        return key.id();
    }

    /** Returns whether a write of this key clears the cache, because an equal key may have another id. */
    public boolean clearsOnWrite() {
        return key.unstable();
    }

    /** Returns whether both keys denote the same entry. */
    public boolean matches(InternalPinnedKey other) {
        return id().equals(other.id()) && key.matches(other.key);
    }

    /** Returns whether the application's object still denotes the pinned key. */
    public boolean isIntact() {
        try {
            return matches(new InternalPinnedKey(cache, key.given()));
        } catch (RuntimeException noLongerAKey) {
            return false;
        }
    }

    /** Evicts the key as it was when it was pinned. */
    public CompletableFuture<Void> evictAsync() {
        return cache.evictEncoded(key);
    }
}
