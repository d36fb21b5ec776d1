/**
 * Near caches: values in the memory of each node, which writes on any node invalidate.
 *
 * <p>Read the implementation in this order:
 *
 * <ol>
 *   <li>{@code SyncCaches} opens each {@code DefaultSyncCache}.
 *   <li>{@code Levels} sends a request to the {@code MemoryLevel} and to the store.
 *   <li>{@code MemoryStripe} decides whether a value stays, and {@code StripeTracker} detects missed invalidations.
 *   <li>{@code Claims} chooses the caller that loads, and {@code LoadRunner} runs its loader.
 *   <li>{@code CacheKeys}, {@code ValueEncoding} and {@code CopyingCache} encode keys and values, and copy mutable
 *       values.
 * </ol>
 */
@NullMarked
package io.distsync.cache;

import org.jspecify.annotations.NullMarked;
