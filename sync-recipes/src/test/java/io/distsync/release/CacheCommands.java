package io.distsync.release;

import java.util.Map;

/**
 * The commands for caches. A name stands for one cache for each kind of value, and a command covers every kind of key in
 * each of them. The returned maps describe the value for each such pair.
 */
interface CacheCommands {

    /** Reads through the caches. The loader returns the values of the given edition. */
    Map<String, String> loadCaches(String name, int edition);

    Map<String, String> putCaches(String name, int edition);

    /** Returns the hits. */
    Map<String, String> cached(String name);

    void evictCaches(String name);

    void clearCaches(String name);

    long memoryHits(String name);
}
