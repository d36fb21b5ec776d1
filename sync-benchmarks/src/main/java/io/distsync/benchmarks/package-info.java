/** Benchmarks of distsync and its alternatives, and the runners that compare them. */
@NullMarked
package io.distsync.benchmarks;

import org.jspecify.annotations.NullMarked;
