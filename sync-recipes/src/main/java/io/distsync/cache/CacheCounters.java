package io.distsync.cache;

import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

/** The thread-safe counters behind {@link CacheStatistics}. */
final class CacheCounters {

    final HitCounter memoryHits = new HitCounter();
    final LongAdder storeHits = new LongAdder();
    final LongAdder misses = new LongAdder();
    final LongAdder staleHits = new LongAdder();
    final LongAdder loads = new LongAdder();
    final LongAdder loadFailures = new LongAdder();
    final LongAdder loadNanos = new LongAdder();
    final LongAdder puts = new LongAdder();
    final LongAdder removals = new LongAdder();
    final LongAdder evictions = new LongAdder();
    final LongAdder rejectedFills = new LongAdder();
    final LongAdder undecodable = new LongAdder();
    final LongAdder unshared = new LongAdder();
    final LongAdder storeFailures = new LongAdder();

    CacheStatistics snapshot(long size, long pendingInvalidations) {
        return new CacheStatistics(
                memoryHits.sum(),
                storeHits.sum(),
                misses.sum(),
                staleHits.sum(),
                loads.sum(),
                loadFailures.sum(),
                Duration.ofNanos(loadNanos.sum()),
                puts.sum(),
                removals.sum(),
                evictions.sum(),
                rejectedFills.sum(),
                undecodable.sum(),
                unshared.sum(),
                storeFailures.sum(),
                size,
                pendingInvalidations);
    }
}
