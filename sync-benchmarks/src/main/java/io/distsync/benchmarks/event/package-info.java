/** Measurements of the event store. */
@NullMarked
package io.distsync.benchmarks.event;

import org.jspecify.annotations.NullMarked;
