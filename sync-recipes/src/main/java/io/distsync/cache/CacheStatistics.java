package io.distsync.cache;

import java.time.Duration;

/**
 * The counts of one cache on one node. Each read is one memory hit, store hit or miss.
 *
 * @param memoryHits the reads that memory answered immediately
 * @param storeHits the reads that the store, or the load of another caller, answered
 * @param misses the other reads
 * @param staleHits the misses that received an expired value, because the loader failed or was slow
 * @param loads the loader calls that returned
 * @param loadFailures the loader calls that threw
 * @param loadTime the total duration of all loader calls
 * @param puts the values that were written or filled
 * @param removals the keys that this node's application evicted
 * @param evictions the entries that left memory because of their age or the maximum size
 * @param rejectedFills the loaded values that were not stored, because a write or another load had overtaken them
 * @param undecodable the reads of stored values that could not be decoded
 * @param unshared the values that stayed in memory only, because they are too large or cannot be encoded
 * @param storeFailures the reads and writes that the store did not answer or had no room for
 * @param size the current number of entries in memory, approximately
 * @param pendingInvalidations the current number of invalidations that wait for the store
 */
public record CacheStatistics(
        long memoryHits,
        long storeHits,
        long misses,
        long staleHits,
        long loads,
        long loadFailures,
        Duration loadTime,
        long puts,
        long removals,
        long evictions,
        long rejectedFills,
        long undecodable,
        long unshared,
        long storeFailures,
        long size,
        long pendingInvalidations) {}
