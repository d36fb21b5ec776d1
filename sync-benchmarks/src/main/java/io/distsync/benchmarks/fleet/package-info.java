/** Comparisons with many nodes at a distance from their store. */
@NullMarked
package io.distsync.benchmarks.fleet;

import org.jspecify.annotations.NullMarked;
