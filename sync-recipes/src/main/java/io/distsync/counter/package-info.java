/** Cluster-wide counters. */
@NullMarked
package io.distsync.counter;

import org.jspecify.annotations.NullMarked;
