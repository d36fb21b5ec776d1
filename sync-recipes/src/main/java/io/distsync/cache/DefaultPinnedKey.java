package io.distsync.cache;

import io.distsync.internal.recipe.cache.PinnedKey;
import java.util.concurrent.CompletableFuture;

/** Pins a key by encoding it at once. */
final class DefaultPinnedKey implements PinnedKey {

    private final DefaultSyncCache<?, ?> cache;
    private final CacheKey key;

    DefaultPinnedKey(DefaultSyncCache<?, ?> cache, Object key) {
        this.cache = cache;
        this.key = cache.keyEncoder.encode(key);
    }

    @Override
    public String id() {
        return cache.keyEncoder.twinsOf(key.id()).get(0);
    }

    @Override
    public boolean clearsOnWrite() {
        return key.unstable();
    }

    @Override
    public boolean matches(PinnedKey other) {
        return other instanceof DefaultPinnedKey that && key.id().equals(that.key.id()) && key.matches(that.key);
    }

    @Override
    public boolean isIntact() {
        try {
            return matches(cache.pin(key.given()));
        } catch (RuntimeException noLongerAKey) {
            return false;
        }
    }

    @Override
    public CompletableFuture<Void> evictAsync() {
        return cache.evictEncoded(key);
    }
}
