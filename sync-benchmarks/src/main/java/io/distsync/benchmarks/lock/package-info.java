/** Compares locks with Redisson and with a hand-written script. */
@NullMarked
package io.distsync.benchmarks.lock;

import org.jspecify.annotations.NullMarked;
