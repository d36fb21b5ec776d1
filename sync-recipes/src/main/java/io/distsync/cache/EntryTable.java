package io.distsync.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The entries in the memory of one cache. Caffeine holds them by id, which invalidations use, and decides on evictions.
 * Reads use an index by the application's key, so a hit normally neither encodes the key nor allocates.
 */
final class EntryTable<V> {

    /* Threads. Reads take no lock. The monitor of a MemoryStripe orders the writes of each id. */

    /** After its first reads, the eviction policy learns of one read of an entry in this time. */
    private static final long SAMPLING_NANOS = Duration.ofMillis(130).toNanos();

    private final HitClock clock;
    private final KeyIndex<MemoryEntry<V>> byKey = new KeyIndex<>();
    private final Cache<String, MemoryEntry<V>> byId;
    private final AtomicBoolean sweepDue = new AtomicBoolean();
    private final long maximumSize;

    /** Like Caffeine, the table ignores reads until it has been half full. */
    private volatile boolean recordsReads;

    EntryTable(HitClock clock, long maximumSize, CacheCounters counters) {
        this.clock = clock;
        this.maximumSize = maximumSize;
        byId = Caffeine.newBuilder()
                .maximumSize(maximumSize)
                .ticker(clock::nanos)
                .executor(Runnable::run)
                .expireAfter(Expiry.<String, MemoryEntry<V>>writing(
                        (id, entry) -> Duration.ofNanos(entry.retainedUntilNanos - clock.nanos())))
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
        return entry != null && (clock.reading() < entry.approval || check(entry)) ? entry : null;
    }

    /** Returns whether a read may use the entry, and approves it for as long as later reads need no check. */
    private boolean check(MemoryEntry<V> entry) {
        long reading = clock.reading();
        long now = clock.nanos();
        long usableUntil = Math.min(entry.expiresAtNanos, entry.generation.trustedUntilNanos);
        if (now >= usableUntil) {
            return false;
        }
        if (recordsReads) {
            var unused = byId.getIfPresent(entry.key.id());
            if (entry.countEarlyRead()) {
                return true;
            }
            usableUntil = Math.min(usableUntil, now + SAMPLING_NANOS);
        }
        entry.approval = clock.approval(reading, usableUntil);
        return true;
    }

    /** Returns whether so many hash codes have collided that only {@link #freshById} finds some entries. */
    boolean hasCollisions() {
        return byKey.isIncomplete();
    }

    /** Returns the encoded form of an equal key that has an entry. */
    @Nullable
    CacheKey knownKey(Object key) {
        MemoryEntry<V> entry = byKey.get(key);
        return entry == null ? null : entry.key;
    }

    /** Also finds an entry whose key has the same id without being equal, as arrays do. */
    @Nullable
    MemoryEntry<V> freshById(CacheKey key) {
        MemoryEntry<V> entry = retained(key);
        return entry != null && clock.nanos() < entry.expiresAtNanos ? entry : null;
    }

    /** Returns the entry if it may replace a failed load. */
    @Nullable
    MemoryEntry<V> retained(CacheKey key) {
        MemoryEntry<V> entry = byId.getIfPresent(key.id());
        return entry != null && entry.key.matches(key) && clock.nanos() < entry.generation.trustedUntilNanos
                ? entry
                : null;
    }

    void put(MemoryEntry<V> entry) {
        if (!recordsReads && byId.estimatedSize() >= maximumSize / 2) {
            recordsReads = true;
            clock.revokeAll();
        }
        if (entry.key.isIndexable()) {
            byKey.put(entry); // comes first, because Caffeine may evict the entry at once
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
            byKey.remove(entry);
        }
    }

    /** Makes a change of any generation effective. */
    void onGenerationChange() {
        clock.revokeAll();
        sweepDue.set(true);
    }

    /** Frees the entries that have expired or whose generation has ended. */
    synchronized void sweep() {
        if (byId.estimatedSize() == 0) {
            return;
        }
        if (sweepDue.getAndSet(false)) {
            byId.asMap().forEach((id, entry) -> {
                if (entry.generation.ended && byId.asMap().remove(id, entry)) {
                    unindex(entry);
                }
            });
        }
        byId.cleanUp();
    }

    long size() {
        sweep();
        return byId.estimatedSize();
    }
}
