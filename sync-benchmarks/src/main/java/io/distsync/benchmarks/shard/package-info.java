/** Measures the hand-over of shards. */
@NullMarked
package io.distsync.benchmarks.shard;

import org.jspecify.annotations.NullMarked;
