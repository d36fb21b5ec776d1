/** Auto-configuration for shard groups and {@link io.distsync.boot.EachShard} methods. */
@NullMarked
package io.distsync.boot.autoconfigure.shard;

import org.jspecify.annotations.NullMarked;
