/** Runs shard groups and {@link io.distsync.boot.EachShard} methods. */
@NullMarked
package io.distsync.boot.internal.shard;

import org.jspecify.annotations.NullMarked;
