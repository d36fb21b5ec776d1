/** Measurements of shard groups. */
@NullMarked
package io.distsync.benchmarks.shard;

import org.jspecify.annotations.NullMarked;
