/**
 * The queue of leased entries on which locks and semaphores are built. This package is internal.
 *
 * <p>{@link io.distsync.queue.QueueRule} contains the algorithm, and {@link io.distsync.queue.LockRequest} describes
 * the life cycle of a request.
 */
@NullMarked
package io.distsync.queue;

import org.jspecify.annotations.NullMarked;
