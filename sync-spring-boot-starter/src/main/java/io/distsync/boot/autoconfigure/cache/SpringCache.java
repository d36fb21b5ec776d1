package io.distsync.boot.autoconfigure.cache;

import io.distsync.cache.CacheLookup;
import io.distsync.cache.SyncCache;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.support.SimpleValueWrapper;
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
        return deferred != null ? deferred.read(key) : read(key);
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
            ValueWrapper own = deferred.read(key);
            return own != null ? (T) own.get() : call(key, loader);
        }
        return (T)
                (transactions.seesUncommittedData()
                        ? loadUncommitted(key, loader)
                        : cache.get(key, missing -> call(key, loader)));
    }

    /** Withholds the loaded value from other callers until the commit. */
    private @Nullable Object loadUncommitted(Object key, Callable<?> loader) {
        CacheLookup<Object> lookup = cache.lookup(key);
        if (!(lookup instanceof CacheLookup.Miss<Object> miss)) {
            return ((CacheLookup.Hit<Object>) lookup).value();
        }
        try {
            Object value = call(key, loader);
            write(new CacheWrite.Fill(key, value, miss));
            return value;
        } catch (RuntimeException | Error e) {
            miss.abandon();
            throw e;
        }
    }

    @Override
    public CompletableFuture<@Nullable ValueWrapper> retrieve(Object key) {
        DeferredWrites deferred = transactions.affecting(key);
        return deferred != null ? CompletableFuture.completedFuture(deferred.read(key)) : readAsync(key);
    }

    @Override
    @SuppressWarnings("unchecked") // Spring's caches have no value type.
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
        if (transactions.affecting(key) != null || transactions.seesUncommittedData()) {
            // The load may outlast the transaction, so no commit can confirm its result.
            ValueWrapper entry = get(key);
            return entry != null ? CompletableFuture.completedFuture((T) entry.get()) : loader.get();
        }
        return (CompletableFuture<T>) cache.getAsync(key, missing -> loader.get());
    }

    @Override
    public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
        return wrap(cache.putIfAbsent(key, value));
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

    abstract CompletableFuture<@Nullable ValueWrapper> readAsync(Object key);

    /** Applies a write regardless of any transaction. */
    abstract void apply(CacheWrite write);

    final void write(CacheWrite write) {
        if (!transactions.defer(write)) {
            apply(write);
        }
    }

    /** Repeats the removal, because other callers load the old value again until the transaction commits. */
    private void writeNowAndOnCommit(CacheWrite removal) {
        apply(removal);
        transactions.defer(removal);
    }

    static @Nullable ValueWrapper wrap(@Nullable CacheLookup<Object> lookup) {
        return lookup instanceof CacheLookup.Hit<Object> hit ? new SimpleValueWrapper(hit.value()) : null;
    }

    private static <T> @Nullable T call(Object key, Callable<T> loader) {
        try {
            return loader.call();
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new ValueRetrievalException(key, loader, e);
        }
    }
}
