/** The adapter of near caches to Spring's cache abstraction. Start at {@code SyncCacheManager}, or at
 * {@code CacheValueFormat} for the stored form of values. */
@NullMarked
package io.distsync.boot.internal.cache;

import org.jspecify.annotations.NullMarked;
