/** Redis mode, and the Redis client that Kafka mode and the caches share. */
@NullMarked
package io.distsync.boot.internal.redis;

import org.jspecify.annotations.NullMarked;
