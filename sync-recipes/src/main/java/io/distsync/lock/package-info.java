/** Cluster-wide locks with leases and fencing tokens. The internal class {@code LockRequest} lists the steps of the algorithm. */
@NullMarked
package io.distsync.lock;

import org.jspecify.annotations.NullMarked;
