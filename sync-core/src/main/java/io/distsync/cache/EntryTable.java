package io.distsync.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The entries in the memory of one cache. Caffeine holds them by id, which invalidations use, and decides on evictions.
 * Reads use an index by the application's key, so a hit neither encodes the key nor allocates.
 */
final class EntryTable<V> {

    /* Threads. Reads take no lock. The monitor of a MemoryStripe orders the writes of each id. */

    private static final int TOLERATED_ORPHANS = 1_000;

    private final CacheContext context;
    private final ConcurrentHashMap<Object, MemoryEntry<V>> byKey = new ConcurrentHashMap<>();
    private final Cache<String, MemoryEntry<V>> byId;
    private final AtomicBoolean sweepDue = new AtomicBoolean();
    private final long maximumSize;

    /** Like Caffeine, the table ignores reads until it has been half full. A reader may see the change late. */
    private boolean recordsReads;

    EntryTable(CacheContext context, long maximumSize, Counters counters) {
        this.context = context;
        this.maximumSize = maximumSize;
        byId = Caffeine.newBuilder()
                .maximumSize(maximumSize)
                .ticker(context::coarseNanos)
                .executor(Runnable::run)
                .expireAfter(Expiry.<String, MemoryEntry<V>>writing(
                        (id, entry) -> Duration.ofNanos(entry.retainedUntilNanos - context.coarseNanos())))
                .<String, MemoryEntry<V>>evictionListener((id, entry, cause) -> {
                    unindex(entry);
                    counters.evictions.increment();
                })
                .build();
    }

    /** Returns the entry if a read may use it. */
    @Nullable
    MemoryEntry<V> fresh(Object key) {
        MemoryEntry<V> entry = byKey.get(key);
        long now = context.coarseNanos();
        if (entry == null || now >= entry.expiresAtNanos || now >= entry.generation.trustedUntilNanos) {
            return null;
        }
        if (recordsReads && entry.sampleRead(now)) {
            var unused = byId.getIfPresent(entry.key.id());
        }
        return entry;
    }

    /** Returns the encoded form of an equal key that has an entry. */
    @Nullable
    CacheKey knownKey(Object key) {
        MemoryEntry<V> entry = byKey.get(key);
        return entry == null ? null : entry.key;
    }

    /** Also finds an entry whose key has the same id without being equal, as arrays do. */
    @Nullable
    MemoryEntry<V> freshById(String id) {
        MemoryEntry<V> entry = retained(id);
        return entry != null && context.coarseNanos() < entry.expiresAtNanos ? entry : null;
    }

    /** Returns the entry if it may replace a failed load. */
    @Nullable
    MemoryEntry<V> retained(String id) {
        MemoryEntry<V> entry = byId.getIfPresent(id);
        return entry != null && context.coarseNanos() < entry.generation.trustedUntilNanos ? entry : null;
    }

    void put(MemoryEntry<V> entry) {
        if (!recordsReads && byId.estimatedSize() >= maximumSize / 2) {
            recordsReads = true;
        }
        if (entry.key.isIndexable()) {
            byKey.put(entry.key.given(), entry); // comes first, because Caffeine may evict the entry at once
        }
        unindex(byId.asMap().put(entry.key.id(), entry));
    }

    void remove(String id) {
        unindex(byId.asMap().remove(id));
    }

    void removeIfOlder(String id, long position) {
        MemoryEntry<V> entry = byId.policy().getIfPresentQuietly(id);
        if (entry != null && entry.position < position) {
            remove(id);
        }
    }

    private void unindex(@Nullable MemoryEntry<V> entry) {
        if (entry != null) {
            entry.expiresAtNanos = Long.MIN_VALUE;
            byKey.remove(entry.key.given(), entry);
        }
    }

    void requestSweep() {
        sweepDue.set(true);
    }

    /** Frees the entries that have expired or whose generation has ended. */
    synchronized void sweep() {
        if (sweepDue.getAndSet(false)) {
            byId.asMap().forEach((id, entry) -> {
                if (entry.generation.ended && byId.asMap().remove(id, entry)) {
                    unindex(entry);
                }
            });
        }
        byId.cleanUp();
        if (byKey.mappingCount() > 2 * byId.estimatedSize() + TOLERATED_ORPHANS) {
            rebuildIndex();
        }
    }

    /** Frees the entries of modified keys, which a hash map cannot remove. */
    private void rebuildIndex() {
        byKey.clear();
        byId.asMap().values().stream()
                .filter(entry -> entry.key.isIndexable())
                .forEach(entry -> byKey.putIfAbsent(entry.key.given(), entry));
    }

    long size() {
        sweep();
        return byId.estimatedSize();
    }
}
