package io.distsync.boot.internal.cache;

import io.distsync.cache.SyncCache;
import io.distsync.internal.recipe.cache.DeferrableCache;
import io.distsync.internal.recipe.cache.PinnedKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.support.SimpleValueWrapper;

/** The writes of one transaction to one cache. */
final class DeferredWrites {

    /* Threads. An asynchronous method writes on any thread. The monitor guards the fields; no I/O happens under it. */

    /** Bounds the memory of a transaction that reads many keys. Other writes are never dropped. */
    private static final int MAX_FILLS = 10_000;

    private static final int MAX_IN_FLIGHT = 256;

    /** Completes when the transaction has ended and its writes are applied. Fails if one of them has failed. */
    final CompletableFuture<@Nullable Void> applied = new CompletableFuture<>();

    private final SyncCache<Object, Object> cache;
    private final @Nullable StoredInvalidations stored;
    private final DeferrableCache<?> deferrable;
    private final Map<String, Pending> byId = new LinkedHashMap<>();
    private final Map<String, Pending> onRollback = new LinkedHashMap<>();
    private boolean cleared;
    /** Counts the rollbacks and suspensions. The commit cannot confirm the result of a call that spans one. */
    private int interruptions;

    private boolean ended;

    /** A write, and its key as it was at the call. The caller may modify the key before the commit. */
    private record Pending(PinnedKey key, CacheWrite.Keyed write) {

        /**
         * Stores no value for a modified key, because memory would find that value by the modified object. Stores no
         * outdated copy either, because the transaction may have committed the change of the original.
         */
        CompletableFuture<?> applyAsync(SyncCache<Object, Object> cache) {
            if (key.isIntact() && write.current().getAsBoolean()) {
                return write.applyAsync(cache);
            }
            write.discard();
            return isFill() ? CompletableFuture.completedFuture(null) : key.evictAsync();
        }

        boolean isFill() {
            return write instanceof CacheWrite.Fill;
        }

        void discard() {
            write.discard();
        }
    }

    /** The part of one asynchronous call or one {@code @CachePut} in the transaction. */
    final class Handle {

        private final boolean readsDirty;
        private final int interruptionsAtCall;

        Handle(boolean readsDirty) {
            this.readsDirty = readsDirty;
            synchronized (DeferredWrites.this) {
                interruptionsAtCall = interruptions;
            }
        }

        /** Defers a write and returns {@code null}, or returns what is left to apply if the transaction has ended. */
        @Nullable
        CacheWrite defer(CacheWrite write) {
            synchronized (DeferredWrites.this) {
                CacheWrite confirmed =
                        !readsDirty && interruptions == interruptionsAtCall ? write : write.withoutValue();
                if (confirmed == null || ended) {
                    return confirmed;
                }
                add(confirmed);
            }
            storeIfCommitting();
            return null;
        }
    }

    DeferredWrites(SyncCache<Object, Object> cache, @Nullable StoredInvalidations stored) {
        this.cache = cache;
        this.stored = stored;
        this.deferrable = (DeferrableCache<?>) cache;
    }

    synchronized void add(CacheWrite write) {
        if (!(write instanceof CacheWrite.Keyed keyed)) {
            clear();
            return;
        }
        PinnedKey key = deferrable.pin(keyed.key());
        if (write instanceof CacheWrite.Fill) {
            if (cleared || byId.containsKey(key.id()) || byId.size() >= MAX_FILLS) {
                write.discard();
                return;
            }
        } else if (key.clearsOnWrite()) {
            clear();
        } else {
            store(key.id());
        }
        Pending replaced = byId.put(key.id(), new Pending(key, keyed));
        if (replaced != null) {
            replaced.discard();
        }
    }

    synchronized void evictOnRollback(Object key) {
        PinnedKey pinned = deferrable.pin(key);
        onRollback.put(pinned.id(), new Pending(pinned, new CacheWrite.Evict(key)));
    }

    private void clear() {
        byId.values().forEach(Pending::discard);
        byId.clear();
        cleared = true;
        store(StoredInvalidations.ALL);
    }

    private void store(String id) {
        if (stored != null) {
            stored.add(deferrable, id, applied);
        }
    }

    /** Follows each {@link #add}, outside the monitor. */
    void storeIfCommitting() {
        if (stored != null) {
            stored.storeIfCommitting();
        }
    }

    /** Returns whether the transaction must read the key from this object instead of the cache. */
    synchronized boolean affects(Object key) {
        return cleared
                || (!byId.isEmpty() && byId.containsKey(deferrable.pin(key).id()));
    }

    /** Returns the value that the transaction has put. A loaded value does not count, because it misses evictions. */
    synchronized Cache.@Nullable ValueWrapper read(Object key) {
        PinnedKey wanted = deferrable.pin(key);
        Pending pending = byId.get(wanted.id());
        return pending != null && pending.write() instanceof CacheWrite.Put put && wanted.matches(pending.key())
                ? new SimpleValueWrapper(put.value())
                : null;
    }

    /** Records that code runs outside the transaction. Other writers may overtake its changes before the commit. */
    synchronized void suspend() {
        interruptions++;
    }

    /** Drops all values but keeps their invalidations. The result is correct whichever changes the database keeps. */
    synchronized void forgetValues() {
        interruptions++;
        byId.values().forEach(Pending::discard);
        byId.values().removeIf(Pending::isFill);
        byId.replaceAll((id, pending) ->
                new Pending(pending.key(), new CacheWrite.Evict(pending.write().key())));
        byId.putAll(onRollback);
        onRollback.clear();
    }

    /** Applies all writes, including those that arrive meanwhile. Later writes are left to their callers. */
    void apply() {
        try {
            applyUntilEmpty();
        } catch (RuntimeException | Error e) {
            applied.completeExceptionally(e);
            throw e;
        }
        applied.complete(null);
    }

    private void applyUntilEmpty() {
        while (true) {
            List<Pending> writes;
            boolean clears;
            synchronized (this) {
                ended = byId.isEmpty() && !cleared;
                if (ended) {
                    return;
                }
                writes = List.copyOf(byId.values());
                clears = cleared;
                byId.clear();
                cleared = false;
            }
            if (clears) {
                cache.clear();
            }
            applyAll(writes);
        }
    }

    /** A write that fails does not prevent the others. */
    private void applyAll(List<Pending> writes) {
        CompletableFuture<?>[] results = new CompletableFuture<?>[writes.size()];
        for (int i = 0; i < results.length; i++) {
            if (i >= MAX_IN_FLIGHT) {
                results[i - MAX_IN_FLIGHT].exceptionally(reportedBelow -> null).join();
            }
            results[i] = CompletableFuture.completedFuture(cache).thenCompose(writes.get(i)::applyAsync);
        }
        CompletableFuture.allOf(results).join();
    }
}
