/** The log events, which all parts of the Redis backend share. */
@NullMarked
package io.distsync.backend.redis.internal;

import org.jspecify.annotations.NullMarked;
