package io.distsync.cache;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A cache with two levels: the memory of this node, and a store that all nodes share. Redis provides the shared level.
 * With other backends, each node loads its own values and the nodes share only invalidations. A cache is thread-safe.
 *
 * <p><b>Consistency.</b> Change the source first, and then call {@link #evict} or {@link #put}. When the call returns,
 * this node no longer serves the old value. Connected nodes stop within the delay of the feed, and disconnected nodes
 * within {@link CacheOptions#maxStale()}. A load that a write has overtaken is never stored. Of two overlapping writes,
 * the last one to reach the store wins.
 *
 * <p><b>Outages.</b> A read that cannot reach the store is a miss. A write that cannot reach the store does not throw,
 * because its caller has already changed the source. The node drops the entry and invalidates the key as soon as the
 * store answers. {@link #mode()} reports both conditions.
 *
 * <p><b>Keys</b> are compared by value: strings, numbers, enums, value types of the JDK, records, collections, and
 * other classes that override {@code equals} or {@code toString}. Nodes identify an object of such a class by the
 * non-transient fields that its {@code equals} compares. Other keys cause an {@link IllegalArgumentException}; see
 * {@link CacheOptions#withKeyMapper}. Keys must not be modified. Each write clears the whole cache if its key is a
 * {@code URL} or a {@code file:} URI, or if the key's {@code equals} ignores case, padding, scale, order or a field
 * that the constructor computes. If {@code equals} compares a transient field, an enclosing instance or a captured
 * variable, values stay in memory, and keys with the same fields displace each other.
 *
 * <p><b>Values</b> may be {@code null}. Each reader receives its own {@linkplain CacheOptions#withCopyValues
 * copy} of a mutable value. A value that is too large, or that another node
 * could not decode exactly, stays in the memory of its node, with a warning.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public interface SyncCache<K, V> {

    /** Returns the name with which the cache was opened. Caches of the same name share their entries across nodes. */
    String name();

    /** Returns the options with which this node opened the cache. */
    CacheOptions options();

    /** Returns the value from memory or the store, or {@code null} if the key is absent or its value is null. */
    @Nullable
    V getIfPresent(K key);

    /** Returns the entry from memory or the store, or {@code null} if the key is absent. Never waits for a load. */
    CacheLookup.@Nullable Hit<V> getEntry(K key);

    /**
     * Returns the cached value, or loads and stores it. Concurrent callers on all nodes that share the store wait for
     * one load. If writers use {@link #evict}, successive calls on one node never return an older value after a newer
     * one.
     *
     * <p>The loader runs on the calling thread, unless a timeout applies or it refreshes an entry ahead of its expiry.
     * Its exception reaches the waiting callers of this node unwrapped, and is not cached.
     *
     * @throws io.distsync.error.DeadlineExceededException after the {@linkplain CacheOptions#withHardTimeout hard
     *     timeout}
     * @throws IllegalStateException if the loader loads its own key
     */
    @Nullable
    V get(K key, Function<? super K, ? extends @Nullable V> loader);

    /** Behaves like {@link #get} without blocking. The loader may run on any thread and must not block. */
    CompletableFuture<@Nullable V> getAsync(
            K key, Function<? super K, ? extends CompletionStage<? extends @Nullable V>> loader);

    /**
     * Returns the non-null values of the keys, in the order of the keys. The loader receives all missing keys at once,
     * on the calling thread and without a timeout. A key that it omits is cached as null. It runs a second time if
     * other callers began to load some of the keys and did not finish within {@link CacheOptions#loadWait()}.
     */
    Map<K, V> getAll(
            Collection<? extends K> keys, Function<? super Set<K>, ? extends Map<? extends K, ? extends V>> loader);

    /**
     * Reads a key for a caller that loads the value itself. If another caller has just begun to load the key, this
     * method waits at most {@link CacheOptions#loadWait()} for that value.
     */
    CacheLookup<V> lookup(K key);

    /** Behaves like {@link #lookup} without blocking. */
    CompletableFuture<CacheLookup<V>> lookupAsync(K key);

    /** Behaves like {@link #lookup}, but neither waits for other callers nor makes them wait. */
    CacheLookup<V> lookupNow(K key);

    /**
     * Replaces the value on all nodes. Use this method after a change of the source. Store the result of a read with
     * {@link #get} or {@link CacheLookup.Miss#fill}, which detect that it is outdated. During a rolling upgrade that
     * changes the class of the values, a put also overwrites the value of the other release.
     */
    void put(K key, @Nullable V value);

    /** Behaves like {@link #put} without blocking. */
    CompletableFuture<Void> putAsync(K key, @Nullable V value);

    /**
     * Stores the value unless the key has an entry. The shared level decides; without one, each node decides alone.
     * This is not a lock, because an entry may vanish at any time.
     *
     * @return the existing entry, or {@code null} if there was none
     * @throws io.distsync.error.NotAppliedException if the store is unreachable or full
     * @throws io.distsync.error.OutcomeUnknownException if the store may have stored the value
     */
    CacheLookup.@Nullable Hit<V> putIfAbsent(K key, @Nullable V value);

    /** Removes the key on all nodes. */
    void evict(K key);

    /** Behaves like {@link #evict} without blocking. */
    CompletableFuture<Void> evictAsync(K key);

    /** Removes the keys on all nodes, with fewer messages than single evictions need. The removal is not atomic. */
    void evictAll(Collection<? extends K> keys);

    /**
     * Removes all keys on all nodes. The duration does not depend on the number of entries. Each cleared cache name
     * leaves 12 kB that Redis cannot evict. Beyond about 1,000 such names, entries of other caches can become misses.
     */
    void clear();

    /** Behaves like {@link #clear} without blocking. */
    CompletableFuture<Void> clearAsync();

    /** Returns the current mode. On Redis Cluster, this is the worst mode of any key. */
    CacheMode mode();

    /** Returns the counts of this node since the cache was opened. */
    CacheStatistics statistics();
}
