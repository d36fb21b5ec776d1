/** Cluster-wide counting semaphores with leased permits. */
@NullMarked
package io.distsync.semaphore;

import org.jspecify.annotations.NullMarked;
