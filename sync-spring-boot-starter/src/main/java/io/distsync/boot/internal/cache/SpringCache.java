package io.distsync.boot.internal.cache;

import io.distsync.cache.CacheLookup;
import io.distsync.cache.SyncCache;
import io.distsync.internal.recipe.cache.DeferrableCache;
import io.distsync.internal.recipe.cache.DeferrableCache.Copy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.support.NullValue;
import org.springframework.cache.support.SimpleValueWrapper;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.ClassUtils;

/**
 * Adapts a {@link SyncCache} to Spring's {@link Cache}. That interface splits a load into a read and a {@code put}, and
 * the subclasses differ in how they connect the two.
 */
abstract sealed class SpringCache implements Cache permits SharedCache, OperationCache {

    final SyncCache<Object, Object> cache;
    final CacheTransactions transactions;
    final TrustedClasses trusted;

    SpringCache(SyncCache<Object, Object> cache, CacheTransactions transactions, TrustedClasses trusted) {
        this.cache = cache;
        this.transactions = transactions;
        this.trusted = trusted;
    }

    @Override
    public String getName() {
        return cache.name();
    }

    @Override
    public SyncCache<Object, Object> getNativeCache() {
        return cache;
    }

    @Override
    public @Nullable ValueWrapper get(Object key) {
        DeferredWrites deferred = transactions.affecting(key);
        return deferred != null ? readOwn(deferred, key) : read(key);
    }

    @Override
    @SuppressWarnings("unchecked") // Without a type, the caller is responsible for the cast.
    public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
        if (type != null) {
            trusted.trust(type);
        }
        ValueWrapper entry = get(key);
        Object value = entry == null ? null : entry.get();
        if (value != null && type != null && !ClassUtils.isAssignableValue(type, value)) {
            throw new IllegalStateException("The value in cache '" + getName() + "' is a "
                    + value.getClass().getName() + ", not a " + type.getName());
        }
        return (T) value;
    }

    @Override
    @SuppressWarnings("unchecked") // Spring's caches have no value type.
    public <T> @Nullable T get(Object key, Callable<T> loader) {
        DeferredWrites deferred = transactions.affecting(key);
        if (deferred != null) {
            ValueWrapper own = readOwn(deferred, key);
            return own != null ? (T) own.get() : call(key, loader);
        }
        try {
            return (T)
                    (transactions.seesUncommittedData()
                            ? loadUncommitted(key, loader)
                            : cache.get(key, missing -> load(key, loader)));
        } catch (Rollbacks.Withheld rolledBack) {
            return rolledBack.<@Nullable T>resultFor(loader, () -> call(key, loader));
        }
    }

    /** Withholds the loaded value from other callers until the commit. They would gain nothing by waiting for it. */
    private @Nullable Object loadUncommitted(Object key, Callable<?> loader) {
        CacheLookup<Object> lookup = cache.lookupNow(key);
        if (!(lookup instanceof CacheLookup.Miss<Object> miss)) {
            return ((CacheLookup.Hit<Object>) lookup).value();
        }
        Object value = load(key, loader);
        write(new CacheWrite.Fill(key, value, miss));
        return value;
    }

    private static @Nullable Object load(Object key, Callable<?> loader) {
        return Rollbacks.<@Nullable Object>withhold(loader, () -> call(key, loader));
    }

    @Override
    @SuppressWarnings("unchecked") // Spring's caches have no value type.
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
        if (transactions.affecting(key) != null || transactions.seesUncommittedData()) {
            // The load may outlast the transaction, so no commit can confirm its result.
            ValueWrapper entry = get(key);
            return entry != null ? CompletableFuture.completedFuture((T) entry.get()) : loader.get();
        }
        CompletableFuture<T> loaded = (CompletableFuture<T>) ((DeferrableCache<Object>) cache)
                .getForCaller(key, () -> Rollbacks.withhold(loader, loader).thenApply(SpringCache::fromSpring));
        return loaded.exceptionallyCompose(
                failure -> NestedExceptionUtils.getMostSpecificCause(failure) instanceof Rollbacks.Withheld rolledBack
                        ? rolledBack.resultFor(loader, loader)
                        : loaded);
    }

    /** Stores the value at once, because only the store can decide between concurrent callers. */
    @Override
    public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
        ValueWrapper existing = wrap(cache.putIfAbsent(key, fromSpring(value)));
        if (existing == null) {
            transactions.evictOnRollback(key);
        }
        return existing;
    }

    @Override
    public void evict(Object key) {
        write(new CacheWrite.Evict(key));
    }

    @Override
    public boolean evictIfPresent(Object key) {
        writeNowAndOnCommit(new CacheWrite.Evict(key));
        return false;
    }

    @Override
    public void clear() {
        write(new CacheWrite.Clear());
    }

    @Override
    public boolean invalidate() {
        writeNowAndOnCommit(new CacheWrite.Clear());
        return false;
    }

    abstract @Nullable ValueWrapper read(Object key);

    /** Applies a write regardless of any transaction. */
    abstract void apply(CacheWrite write);

    /** Returns the records of the enclosing {@code @CachePut} calls whose results may be older than a write. */
    abstract List<LaterWrites> superseded();

    private void supersedeEnclosingPuts(CacheWrite write) {
        if (!(write instanceof CacheWrite.Fill)) {
            superseded().forEach(later -> later.add(cache, write));
        }
    }

    final void write(CacheWrite write) {
        supersedeEnclosingPuts(write);
        CacheWrite detached = detach(write);
        CacheWrite remaining = detached == null ? null : screen(detached);
        if (remaining != null && !transactions.defer(remaining)) {
            apply(remaining);
        }
    }

    /** Returns the part of a write that is left to the calling thread and its transaction, or {@code null}. */
    @Nullable
    CacheWrite screen(CacheWrite write) {
        return write;
    }

    /** Returns a copy if this cache returns copies and can make one, or else the value itself. */
    final Object copyIfPossible(Object value) {
        return copy(value).map(Copy::value).orElse(value);
    }

    /**
     * Copies the value of a write, because its caller may modify the value before the write is applied. Without a copy,
     * a put becomes an eviction, and a loaded value is dropped.
     */
    private @Nullable CacheWrite detach(CacheWrite write) {
        if (write instanceof CacheWrite.Put put && put.value() != null) {
            Copy<Object> copy = copy(put.value()).orElse(null);
            return copy == null
                    ? new CacheWrite.Evict(put.key())
                    : new CacheWrite.Put(put.key(), copy.value(), put.miss(), copy.current());
        }
        if (write instanceof CacheWrite.Fill fill && fill.value() != null) {
            Copy<Object> copy = copy(fill.value()).orElse(null);
            if (copy == null) {
                fill.discard();
            }
            return copy == null ? null : new CacheWrite.Fill(fill.key(), copy.value(), fill.miss(), copy.current());
        }
        return write;
    }

    private @Nullable ValueWrapper readOwn(DeferredWrites deferred, Object key) {
        ValueWrapper own = deferred.read(key);
        Object value = own == null ? null : own.get();
        return value == null
                ? own
                : copy(value).map(copy -> new SimpleValueWrapper(copy.value())).orElse(null);
    }

    @SuppressWarnings("unchecked") // The cache copies its own type of values.
    private Optional<Copy<Object>> copy(Object value) {
        return ((DeferrableCache<Object>) cache).copy(value);
    }

    /** Replaces the object that stands for null in Spring's caches. */
    static <T> @Nullable T fromSpring(@Nullable T value) {
        return value instanceof NullValue ? null : value;
    }

    /** Repeats the removal, because other callers load the old value again until the transaction commits. */
    private void writeNowAndOnCommit(CacheWrite removal) {
        supersedeEnclosingPuts(removal);
        apply(removal);
        transactions.defer(removal);
    }

    static @Nullable ValueWrapper wrap(@Nullable CacheLookup<Object> lookup) {
        return lookup instanceof CacheLookup.Hit<Object> hit ? new SimpleValueWrapper(hit.value()) : null;
    }

    private static <T> @Nullable T call(Object key, Callable<T> loader) {
        try {
            return fromSpring(loader.call());
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new ValueRetrievalException(key, loader, e);
        }
    }
}
