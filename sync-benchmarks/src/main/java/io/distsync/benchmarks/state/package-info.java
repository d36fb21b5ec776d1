/** Compares updates, listeners and reads of a state with scripts, Redisson, Hazelcast, Curator and Kafka. */
@NullMarked
package io.distsync.benchmarks.state;

import org.jspecify.annotations.NullMarked;
