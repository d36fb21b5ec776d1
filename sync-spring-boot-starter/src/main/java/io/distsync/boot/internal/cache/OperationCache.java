package io.distsync.boot.internal.cache;

import io.distsync.cache.CacheLookup;
import io.distsync.internal.concurrent.EventLoops;
import io.distsync.internal.recipe.cache.DeferrableCache;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The view of a cache for one annotation during one method call. It carries the token of a miss to the {@code put} that
 * follows. A {@code @CachePut} has its own view and never reads, so its {@code put} is a write. A load without a token is
 * dropped: for an asynchronous method, Spring may read only the first of its caches.
 */
final class OperationCache extends SpringCache {

    /* Threads. Spring calls put only after the read has completed, which orders the accesses to the fields. Subscriptions may
     * compete for the miss. */

    private final CachedCall call;
    private final boolean puts;
    /** The transaction in which the call began. An asynchronous call may outlast it, and a put may suspend it. */
    private final DeferredWrites.@Nullable Handle origin;

    private CacheLookup.@Nullable Miss<Object> miss;
    private boolean hasRead;

    /** The result of the asynchronous lookup, which later subscriptions share. A miss that is known at once has none. */
    private @Nullable CompletableFuture<@Nullable ValueWrapper> answer;

    OperationCache(SpringCache shared, CachedCall call, boolean puts) {
        super(shared.cache, shared.transactions, shared.trusted);
        this.call = call;
        this.puts = puts;
        origin = puts || call.isAsynchronous() ? transactions.join() : null;
        if (puts) {
            call.expectPut();
        }
    }

    @Override
    public @Nullable ValueWrapper get(Object key) {
        call.releaseEnclosing(getName(), key);
        return super.get(key);
    }

    @Override
    public <T> @Nullable T get(Object key, Callable<T> loader) {
        call.releaseEnclosing(getName(), key);
        return super.get(key, loader);
    }

    /** Returns {@code null} for a miss that is known at once, because Spring then invokes the method on the calling thread. */
    @Override
    public @Nullable CompletableFuture<@Nullable ValueWrapper> retrieve(Object key) {
        if (!hasRead) {
            hasRead = true;
            CompletableFuture<@Nullable ValueWrapper> lookup = lookUp(key);
            answer = lookup.isDone() && !lookup.isCompletedExceptionally() && lookup.join() == null ? null : lookup;
            call.onLookup(answer != null);
        }
        return answer == null ? null : answer.copy(); // A subscriber may cancel its future.
    }

    private CompletableFuture<@Nullable ValueWrapper> lookUp(Object key) {
        if (transactions.affecting(key) != null || transactions.seesUncommittedData()) {
            return CompletableFuture.completedFuture(get(key));
        }
        call.releaseEnclosing(getName(), key);
        if (EventLoops.mayBlock()) {
            var unused = call.writes().exceptionally(reportedBelow -> null).join();
            return call.writes().thenApply(evicted -> remember(key, cache.lookupNow(key)));
        }
        return ((DeferrableCache<?>) cache)
                .inCallerContext(
                        call.writes()
                                .thenCompose(evicted -> cache.lookupAsync(key))
                                .thenApply(lookup -> remember(key, lookup)),
                        Objects::isNull)
                .whenComplete((found, failure) -> {
                    if (found == null && failure == null) {
                        call.onLateMiss.run();
                    }
                });
    }

    @Override
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
        call.releaseEnclosing(getName(), key);
        return super.retrieve(key, loader);
    }

    @Override
    public void put(Object key, @Nullable Object value) {
        if (puts) {
            write(new CacheWrite.Put(key, fromSpring(value), null));
            return;
        }
        CacheLookup.Miss<Object> first;
        synchronized (this) {
            first = miss;
            miss = null;
        }
        if (first != null) {
            call.take(first);
            write(new CacheWrite.Fill(key, fromSpring(value), first));
        }
    }

    @Override
    @Nullable
    ValueWrapper read(Object key) {
        if (!transactions.seesUncommittedData()) {
            return remember(key, cache.lookup(key));
        }
        // The loaded value reaches the cache only at the commit, so this read must not make other readers wait.
        // An asynchronous load takes no token, because it may outlast the transaction.
        return call.isAsynchronous() ? wrap(cache.getEntry(key)) : remember(key, cache.lookupNow(key));
    }

    @Override
    @Nullable
    CacheWrite screen(CacheWrite write) {
        CacheWrite confirmed = call.isResultInDoubt() || isSuperseded(write) ? write.withoutValue() : write;
        return origin == null || confirmed == null || confirmed instanceof CacheWrite.Fill
                ? confirmed
                : origin.defer(confirmed);
    }

    private boolean isSuperseded(CacheWrite write) {
        LaterWrites later = call.laterWrites();
        return later != null && write instanceof CacheWrite.Put put && later.supersede(cache, put);
    }

    @Override
    List<LaterWrites> superseded() {
        return call.superseded();
    }

    @Override
    void apply(CacheWrite write) {
        if (call.isAsynchronous()) {
            call.append(() -> write.applyAsync(cache));
        } else {
            write.apply(cache);
        }
    }

    private @Nullable ValueWrapper remember(Object key, CacheLookup<Object> lookup) {
        if (lookup instanceof CacheLookup.Miss<Object> found) {
            miss = found;
            call.track(getName(), key, found);
        }
        return wrap(lookup);
    }
}
