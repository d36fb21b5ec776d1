package io.distsync.boot.internal.cache;

import io.distsync.cache.CacheLookup;
import io.distsync.cache.SyncCache;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A change of a cache, as a value that a transaction can defer. */
sealed interface CacheWrite {

    void apply(SyncCache<Object, Object> cache);

    CompletableFuture<?> applyAsync(SyncCache<Object, Object> cache);

    /** Signals that the write will never be applied. */
    default void discard() {}

    /** Returns the invalidation that remains if the value is in doubt, or {@code null} for a load. */
    default @Nullable CacheWrite withoutValue() {
        return this;
    }

    /** A write that affects one key. */
    sealed interface Keyed extends CacheWrite {
        Object key();

        /** Tells whether the value is current. A copy is outdated once its original has changed. */
        default BooleanSupplier current() {
            return () -> true;
        }
    }

    /** The result of a load. The cache rejects it if another write has overtaken the load. */
    record Fill(Object key, @Nullable Object value, CacheLookup.Miss<Object> miss, BooleanSupplier current)
            implements Keyed {
        Fill(Object key, @Nullable Object value, CacheLookup.Miss<Object> miss) {
            this(key, value, miss, () -> true);
        }

        @Override
        public void apply(SyncCache<Object, Object> cache) {
            miss.fillOrEvictAsync(value).join();
        }

        @Override
        public CompletableFuture<?> applyAsync(SyncCache<Object, Object> cache) {
            return miss.fillOrEvictAsync(value);
        }

        @Override
        public void discard() {
            miss.abandon();
        }

        @Override
        public @Nullable CacheWrite withoutValue() {
            discard();
            return null;
        }
    }

    /** A new value. If it follows a miss, it may be an overtaken load instead, and then expires early. */
    record Put(Object key, @Nullable Object value, CacheLookup.@Nullable Miss<Object> miss, BooleanSupplier current)
            implements Keyed {
        Put(Object key, @Nullable Object value, CacheLookup.@Nullable Miss<Object> miss) {
            this(key, value, miss, () -> true);
        }

        @Override
        public void apply(SyncCache<Object, Object> cache) {
            if (miss == null) {
                cache.put(key, value);
            } else {
                miss.putAsync(value).join();
            }
        }

        @Override
        public CompletableFuture<?> applyAsync(SyncCache<Object, Object> cache) {
            return miss == null ? cache.putAsync(key, value) : miss.putAsync(value);
        }

        @Override
        public CacheWrite withoutValue() {
            return new Evict(key);
        }
    }

    record Evict(Object key) implements Keyed {
        @Override
        public void apply(SyncCache<Object, Object> cache) {
            cache.evict(key);
        }

        @Override
        public CompletableFuture<?> applyAsync(SyncCache<Object, Object> cache) {
            return cache.evictAsync(key);
        }
    }

    record Clear() implements CacheWrite {
        @Override
        public void apply(SyncCache<Object, Object> cache) {
            cache.clear();
        }

        @Override
        public CompletableFuture<?> applyAsync(SyncCache<Object, Object> cache) {
            return cache.clearAsync();
        }
    }
}
