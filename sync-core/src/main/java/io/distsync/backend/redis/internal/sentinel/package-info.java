/** The topology that follows the master which the sentinels report. Start at {@code SentinelTopology}. */
@NullMarked
package io.distsync.backend.redis.internal.sentinel;

import org.jspecify.annotations.NullMarked;
