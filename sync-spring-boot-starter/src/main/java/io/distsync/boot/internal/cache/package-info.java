/** The format in which Spring's caches store values in the shared level. Start at {@code CacheValueFormat}. */
@NullMarked
package io.distsync.boot.internal.cache;

import org.jspecify.annotations.NullMarked;
