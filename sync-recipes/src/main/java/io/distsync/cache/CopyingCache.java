package io.distsync.cache;

import io.distsync.backend.Payload;
import io.distsync.cache.CacheLookup.Hit;
import io.distsync.cache.CacheLookup.Miss;
import io.distsync.internal.recipe.cache.DeferrableCache;
import io.distsync.internal.recipe.cache.PinnedKey;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cache that {@linkplain CacheOptions#withCopyValues returns copies}. It takes a snapshot of a value before the call that
 * supplied the value returns, and gives each reader a new copy. A caller that receives no copy loads the value for itself. A
 * value that needs no copy stands for its own snapshot, and its hits allocate nothing.
 */
@SuppressWarnings("unchecked") // anything but a snapshot is a value of this cache
final class CopyingCache<K, V> implements SyncCache<K, V>, DeferrableCache<V> {

    private final DefaultSyncCache<K, Object> cache;
    private final ValueSnapshotFormat<V> snapshots;

    CopyingCache(DefaultSyncCache<K, Object> cache, ValueSnapshotFormat<V> snapshots) {
        this.cache = cache;
        this.snapshots = snapshots;
    }

    DefaultSyncCache<K, Object> delegate() {
        return cache;
    }

    @Override
    public PinnedKey pin(Object key) {
        return cache.pin(key);
    }

    @Override
    public List<Payload> invalidationsOf(List<String> ids) {
        return cache.invalidationsOf(ids);
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> inCallerContext(
            CompletableFuture<T> lookup, Predicate<T> isMiss) {
        return cache.inCallerContext(lookup, isMiss);
    }

    @Override
    public boolean hasUndelivered() {
        return cache.hasUndelivered();
    }

    @Override
    public Optional<Copy<V>> copy(V value) {
        Object snapshot = snapshots.take(value);
        if (!ValueSnapshot.isSnapshot(snapshot)) {
            return Optional.of(new Copy<>(value, () -> true));
        }
        return Optional.ofNullable(snapshots.restore(snapshot))
                .map(Found::value)
                .map(copy -> new Copy<>(copy, () -> Objects.equals(snapshot, snapshots.take(value))));
    }

    @Override
    public @Nullable V getIfPresent(K key) {
        Object held = cache.getIfPresent(key);
        if (!ValueSnapshot.isSnapshot(held)) {
            return (V) held;
        }
        Hit<V> hit = restore(key, held);
        return hit == null ? null : hit.value();
    }

    @Override
    public @Nullable Hit<V> getEntry(K key) {
        Hit<Object> hit = cache.getEntry(key);
        return hit == null ? null : restoreHit(key, hit);
    }

    @Override
    public @Nullable V get(K key, Function<? super K, ? extends @Nullable V> loader) {
        Objects.requireNonNull(loader, "loader");
        cache.confirmIfHolding(key);
        MemoryEntry<Object> plain = cache.plainHit(key);
        if (plain != null) {
            return (V) plain.value();
        }
        OwnLoad own = new OwnLoad();
        Hit<V> hit = own.resolve(key, cache.get(key, missing -> own.capture(loader.apply(missing))));
        return hit != null ? hit.value() : loader.apply(key);
    }

    @Override
    public CompletableFuture<@Nullable V> getAsync(
            K key, Function<? super K, ? extends CompletionStage<? extends @Nullable V>> loader) {
        return getAsync(key, Objects.requireNonNull(loader, "loader"), false);
    }

    @Override
    public CompletableFuture<@Nullable V> getForCaller(
            Object key, Supplier<? extends CompletionStage<? extends @Nullable V>> loader) {
        return getAsync((K) key, missing -> loader.get(), true);
    }

    @Override
    public void joinKeyTypes() {
        cache.joinKeyTypes();
    }

    private CompletableFuture<@Nullable V> getAsync(
            K key,
            Function<? super K, ? extends CompletionStage<? extends @Nullable V>> loader,
            boolean prefersCaller) {
        MemoryEntry<Object> plain = cache.plainHit(key);
        if (plain != null) {
            return CompletableFuture.<@Nullable V>completedFuture((V) plain.value());
        }
        OwnLoad own = new OwnLoad();
        return cache.getAsync(key, () -> loader.apply(key).<@Nullable Object>thenApply(own::capture), prefersCaller)
                .<@Nullable V>thenCompose(snapshot -> {
                    Hit<V> hit = own.resolve(key, snapshot);
                    return hit != null
                            ? CompletableFuture.<@Nullable V>completedFuture(hit.value())
                            : loader.apply(key).<@Nullable V>thenApply(value -> value);
                });
    }

    @Override
    public Map<K, V> getAll(
            Collection<? extends K> keys, Function<? super Set<K>, ? extends Map<? extends K, ? extends V>> loader) {
        Objects.requireNonNull(loader, "loader");
        Map<K, OwnLoad> own = new HashMap<>();
        Map<K, @Nullable V> values = new LinkedHashMap<>();
        Set<K> uncopied = new LinkedHashSet<>();
        cache.getAll(keys, missing -> captureAll(missing, loader, own)).forEach((key, snapshot) -> {
            Hit<V> hit = own.getOrDefault(key, new OwnLoad()).resolve(key, snapshot);
            values.put(key, hit == null ? null : hit.value());
            if (hit == null) {
                uncopied.add(key);
            }
        });
        if (!uncopied.isEmpty()) {
            Map<? extends K, ? extends V> loaded = loader.apply(Collections.unmodifiableSet(uncopied));
            uncopied.forEach(key -> values.put(key, loaded.get(key)));
            values.values().removeIf(Objects::isNull);
        }
        return Collections.unmodifiableMap(values);
    }

    private Map<K, Object> captureAll(
            Set<K> keys,
            Function<? super Set<K>, ? extends Map<? extends K, ? extends V>> loader,
            Map<K, OwnLoad> own) {
        Map<? extends K, ? extends V> loaded = Objects.requireNonNull(loader.apply(keys), "the loader returned null");
        Map<K, Object> captured = new HashMap<>();
        for (K key : keys) {
            Object snapshot = own.computeIfAbsent(key, absent -> new OwnLoad()).capture(loaded.get(key));
            if (snapshot != null) {
                captured.put(key, snapshot);
            }
        }
        return captured;
    }

    @Override
    public CacheLookup<V> lookup(K key) {
        CacheLookup<V> found = restoreLookup(key, cache.lookup(key));
        return found != null ? found : lookup(key);
    }

    @Override
    public CompletableFuture<CacheLookup<V>> lookupAsync(K key) {
        return cache.lookupAsync(key).thenCompose(lookup -> {
            CacheLookup<V> found = restoreLookup(key, lookup);
            return found != null ? CompletableFuture.completedFuture(found) : lookupAsync(key);
        });
    }

    @Override
    public CacheLookup<V> lookupNow(K key) {
        CacheLookup<V> found = restoreLookup(key, cache.lookupNow(key));
        return found != null ? found : lookupNow(key);
    }

    @Override
    public void put(K key, @Nullable V value) {
        cache.put(key, snapshots.take(value));
    }

    @Override
    public CompletableFuture<Void> putAsync(K key, @Nullable V value) {
        return cache.putAsync(key, snapshots.take(value));
    }

    @Override
    public @Nullable Hit<V> putIfAbsent(K key, @Nullable V value) {
        Hit<Object> existing = cache.putIfAbsent(key, snapshots.take(value));
        if (existing == null) {
            return null;
        }
        Hit<V> hit = restore(key, existing.value());
        return hit != null ? hit : putIfAbsent(key, value);
    }

    @Override
    public void evict(K key) {
        cache.evict(key);
    }

    @Override
    public CompletableFuture<Void> evictAsync(K key) {
        return cache.evictAsync(key);
    }

    @Override
    public void evictAll(Collection<? extends K> keys) {
        cache.evictAll(keys);
    }

    @Override
    public void clear() {
        cache.clear();
    }

    @Override
    public CompletableFuture<Void> clearAsync() {
        return cache.clearAsync();
    }

    @Override
    public String name() {
        return cache.name();
    }

    @Override
    public CacheOptions options() {
        return cache.options();
    }

    @Override
    public CacheMode mode() {
        return cache.mode();
    }

    @Override
    public CacheStatistics statistics() {
        return cache.statistics();
    }

    @Override
    public String toString() {
        return cache.toString();
    }

    private @Nullable CacheLookup<V> restoreLookup(K key, CacheLookup<Object> lookup) {
        return lookup instanceof Hit<Object> hit ? restoreHit(key, hit) : new CopyingMiss((Miss<Object>) lookup);
    }

    private @Nullable Hit<V> restoreHit(K key, Hit<Object> hit) {
        return ValueSnapshot.isSnapshot(hit.value()) ? restore(key, hit.value()) : (Hit<V>) hit;
    }

    /** Returns a copy. If that fails, removes the snapshot from memory, so that the next read is a miss. */
    private @Nullable Hit<V> restore(K key, @Nullable Object snapshot) {
        Found<V> copy = snapshots.restore(snapshot);
        if (copy == null) {
            cache.forget(key);
        }
        return copy;
    }

    /** The value that the loader of one call has returned. That call may keep the instance, because no other sees it. */
    private final class OwnLoad {

        private @Nullable V value;
        private volatile @Nullable Object snapshot;

        @Nullable
        Object capture(@Nullable V loaded) {
            value = loaded;
            snapshot = snapshots.take(loaded);
            return snapshot;
        }

        @Nullable
        Hit<V> resolve(K key, @Nullable Object result) {
            return result != null && result == snapshot ? new Found<V>(value) : restore(key, result);
        }
    }

    private final class CopyingMiss implements Miss<V> {

        private final Miss<Object> miss;

        CopyingMiss(Miss<Object> miss) {
            this.miss = miss;
        }

        @Override
        public boolean fill(@Nullable V value) {
            return miss.fill(snapshots.take(value));
        }

        @Override
        public CompletableFuture<Boolean> fillAsync(@Nullable V value) {
            return miss.fillAsync(snapshots.take(value));
        }

        @Override
        public CompletableFuture<Void> fillOrEvictAsync(@Nullable V value) {
            return miss.fillOrEvictAsync(snapshots.take(value));
        }

        @Override
        public CompletableFuture<Void> putAsync(@Nullable V value) {
            return miss.putAsync(snapshots.take(value));
        }

        @Override
        public void abandon() {
            miss.abandon();
        }
    }
}
