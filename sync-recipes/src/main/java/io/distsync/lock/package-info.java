/** Cluster-wide locks with leases and fencing tokens. */
@NullMarked
package io.distsync.lock;

import org.jspecify.annotations.NullMarked;
