package io.distsync.cache;

/** The levels that a cache can currently use, from best to worst. */
public enum CacheMode {
    /** The feed and the store work. Reads use memory, then the store, then the loader. */
    NORMAL,
    /** The store answers, but the feed is down. Reads follow the {@link FeedLossPolicy}. */
    L2_ONLY,
    /**
     * The store is unreachable, refuses writes, or still lacks invalidations of this node. Reads use memory for at most {@link
     * CacheOptions#maxStale()}, then the loader.
     */
    LOCAL_ONLY
}
