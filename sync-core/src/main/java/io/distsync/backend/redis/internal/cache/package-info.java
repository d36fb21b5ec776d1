/** The shared level of caches in Redis, and its feed of invalidations. Start at {@code RedisCacheStore}. */
@NullMarked
package io.distsync.backend.redis.internal.cache;

import org.jspecify.annotations.NullMarked;
