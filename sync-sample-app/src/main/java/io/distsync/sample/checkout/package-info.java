/** Demonstrates joined commits in PostgreSQL mode: the row, the event and the stock of an order change together. */
@NullMarked
package io.distsync.sample.checkout;

import org.jspecify.annotations.NullMarked;
