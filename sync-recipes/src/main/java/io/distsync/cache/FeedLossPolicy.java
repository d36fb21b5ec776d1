package io.distsync.cache;

/** Specifies how a cache reads while it receives no invalidations. */
public enum FeedLossPolicy {
    /** Reads from the store. If that is unreachable too, uses memory for at most {@link CacheOptions#maxStale()}. */
    BYPASS_MEMORY,
    /** Uses memory for at most {@link CacheOptions#maxStale()}, even if the store answers. */
    SERVE_STALE,
    /** Fails each read with {@link io.distsync.error.BackendUnavailableException}. */
    FAIL
}
