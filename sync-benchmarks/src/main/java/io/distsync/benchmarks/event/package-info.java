/** Compares the event store with a hand-written script. */
@NullMarked
package io.distsync.benchmarks.event;

import org.jspecify.annotations.NullMarked;
