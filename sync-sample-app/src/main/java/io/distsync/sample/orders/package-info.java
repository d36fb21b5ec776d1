/** Demonstrates the event store: orders as event streams, and sales figures as a projection. */
@NullMarked
package io.distsync.sample.orders;

import org.jspecify.annotations.NullMarked;
