package io.distsync.cache;

import org.jspecify.annotations.Nullable;

/** A value in the memory level. All times are on the clock of the {@link CacheContext}. */
final class MemoryEntry<V> extends KeyIndex.Keyed implements CacheLookup.Hit<V> {

    /** Caffeine's frequency sketch counts to 15. */
    private static final int ALWAYS_RECORDED_READS = 15;

    // HotSpot places the two fields of a hit beside the inherited ones if they come first and no field is an int.
    private final @Nullable V value;
    /** The reading of the {@link HitClock} before which a hit needs no further check. */
    volatile long approval;

    final CacheKey key;
    final Generation generation;
    /** The position of the stripe at which the value was current. */
    final long position;

    final long expiresAtNanos;
    /** The end of the time in which the value may replace a failed load. */
    final long retainedUntilNanos;

    volatile long refreshAtNanos;

    /** Updated without synchronization, because a lost increment is harmless. */
    private long reads;

    MemoryEntry(CacheKey key, Content<V> content, Generation generation, long position) {
        super(key.given(), key.hash());
        this.key = key;
        this.generation = generation;
        this.position = position;
        value = content.value();
        refreshAtNanos = content.refreshAtNanos();
        expiresAtNanos = content.expiresAtNanos();
        retainedUntilNanos = content.retainedUntilNanos();
    }

    @Override
    public @Nullable V value() {
        return value;
    }

    /** Counts a read, and returns whether the eviction policy should also learn of the next one. */
    boolean countEarlyRead() {
        return ++reads < ALWAYS_RECORDED_READS;
    }

    /** A value with its deadlines. */
    record Content<V>(@Nullable V value, long refreshAtNanos, long expiresAtNanos, long retainedUntilNanos) {}

    /** A group of entries that are suspended or ended together. */
    static final class Generation {

        volatile long trustedUntilNanos = Long.MIN_VALUE;
        volatile boolean ended;

        void end() {
            trustedUntilNanos = Long.MIN_VALUE;
            ended = true;
        }
    }
}
