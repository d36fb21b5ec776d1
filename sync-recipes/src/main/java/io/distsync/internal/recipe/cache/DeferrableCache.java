package io.distsync.internal.recipe.cache;

import io.distsync.backend.Payload;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cache that can capture a key and a value for a later write, such as one at the end of a transaction. Each cache of
 * {@code SyncCaches} implements this interface.
 */
public interface DeferrableCache<V> {

    /**
     * Captures the present state of a key.
     *
     * @throws IllegalArgumentException if the cache refuses the key
     */
    PinnedKey pin(Object key);

    /**
     * Returns an independent copy, or nothing if the value cannot be copied. A cache that does not copy its values
     * returns the value itself.
     */
    Optional<Copy<V>> copy(V value);

    /**
     * Returns the values for the topic of {@code TopicCacheStore} that evict the keys on every node, including this one.
     * The list is empty if the cache has another store.
     *
     * @param ids the {@linkplain PinnedKey#id ids} of the keys, or none to clear the cache
     */
    List<Payload> invalidationsOf(List<String> ids);

    /** Returns a future whose dependent actions run in the context of the calling thread if the lookup is a miss. */
    <T extends @Nullable Object> CompletableFuture<T> inCallerContext(CompletableFuture<T> lookup, Predicate<T> isMiss);

    /** Gets a value asynchronously, but calls the loader on the calling thread or not at all. An event loop never blocks. */
    CompletableFuture<@Nullable V> getForCaller(
            Object key, Supplier<? extends CompletionStage<? extends @Nullable V>> loader);

    /** Makes each write of a number or a UUID also evict the keys of other types that have the same text. */
    void joinKeyTypes();

    /** Returns whether a completed write still waits for the delivery of its invalidation. */
    boolean hasUndelivered();

    /**
     * A copy of a value.
     *
     * @param current whether the original still has the state that was copied
     */
    record Copy<V>(V value, BooleanSupplier current) {}
}
