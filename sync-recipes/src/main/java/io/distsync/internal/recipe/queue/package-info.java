/**
 * The queue of leased entries on which locks and semaphores are built. This package is internal.
 *
 * <p>{@link io.distsync.internal.recipe.queue.QueueRule} contains the algorithm, and {@link io.distsync.internal.recipe.queue.LockRequest} describes
 * the life cycle of a request.
 */
@NullMarked
package io.distsync.internal.recipe.queue;

import org.jspecify.annotations.NullMarked;
