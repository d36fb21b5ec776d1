/** Compares the event store with a hand-written script and with Axon. */
@NullMarked
package io.distsync.benchmarks.event;

import org.jspecify.annotations.NullMarked;
