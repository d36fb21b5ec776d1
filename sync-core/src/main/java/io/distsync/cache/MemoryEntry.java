package io.distsync.cache;

import org.jspecify.annotations.Nullable;

/** A value in the memory level. All times are on the clock of the {@link CacheContext}. */
final class MemoryEntry<V> implements CacheLookup.Hit<V> {

    /** Caffeine's frequency sketch counts to 15. */
    private static final int ALWAYS_RECORDED_READS = 15;

    /** Divides the time into periods of about 130 ms. */
    private static final int PERIOD_SHIFT = 27;

    final CacheKey key;
    final Generation generation;
    /** The position of the stripe at which the value was current. */
    final long position;

    /** A removal expires the entry, because the index still holds it if the application has modified its key. */
    volatile long expiresAtNanos;
    /** The end of the time in which the value may replace a failed load. */
    final long retainedUntilNanos;

    volatile long refreshAtNanos;

    private final @Nullable V value;
    /** Updated without synchronization, because a lost increment is harmless. */
    private int reads;

    private int recordedPeriod;

    MemoryEntry(CacheKey key, Content<V> content, Generation generation, long position) {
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

    /** Returns whether the eviction policy should learn of this read: the first reads, and then one per period. */
    boolean sampleRead(long nowNanos) {
        if (reads < ALWAYS_RECORDED_READS) {
            reads++;
            return true;
        }
        int period = (int) (nowNanos >> PERIOD_SHIFT);
        if (period == recordedPeriod) {
            return false;
        }
        recordedPeriod = period;
        return true;
    }

    /** A value with its deadlines. */
    record Content<V>(@Nullable V value, long refreshAtNanos, long expiresAtNanos, long retainedUntilNanos) {}

    /** A group of entries that one assignment can suspend or end. */
    static final class Generation {

        volatile long trustedUntilNanos = Long.MIN_VALUE;
        volatile boolean ended;

        void end() {
            trustedUntilNanos = Long.MIN_VALUE;
            ended = true;
        }
    }
}
