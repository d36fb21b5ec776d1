package io.distsync.cache;

import io.distsync.ServiceFixture;
import io.distsync.backend.SyncBackend;

/** A fixture whose backends have a shared cache level, with the faults that only such a level can have. */
public interface CacheFixture extends ServiceFixture {

    /** Ends the feed of a node until {@link #heal}. Its requests continue to work. */
    void cutFeed(SyncBackend node);

    /** Evicts an entry as another node would, but loses the message. */
    void evictSilently(String cache, String key);

    /** Makes nodes that connect later verify their feed often. */
    void shortenHeartbeat();

    /** Saves a snapshot, and returns an action that kills the servers and restarts them from it. */
    Runnable snapshot();

    /** Makes the servers refuse new data. */
    void exhaustMemory();

    /** Makes each server evict cache entries beyond this size. */
    void evictAbove(long bytes);
}
