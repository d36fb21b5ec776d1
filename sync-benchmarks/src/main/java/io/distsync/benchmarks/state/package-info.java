/** Compares updates, listeners and reads of a state with scripts, Redisson and Kafka. */
@NullMarked
package io.distsync.benchmarks.state;

import org.jspecify.annotations.NullMarked;
