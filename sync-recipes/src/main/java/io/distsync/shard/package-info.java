/** Shards that the members of a group divide among themselves, with hand-over and fencing tokens. */
@NullMarked
package io.distsync.shard;

import org.jspecify.annotations.NullMarked;
