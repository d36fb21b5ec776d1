/** Measures the load-balancing strategies with JMH. */
@NullMarked
package io.distsync.benchmarks.balance;

import org.jspecify.annotations.NullMarked;
