/**
 * The queue of leased entries on which locks and semaphores are built. This package is internal.
 *
 * <p>{@link io.distsync.internal.recipe.queue.LockRequest} tells the algorithm in four steps.
 */
@NullMarked
package io.distsync.internal.recipe.queue;

import org.jspecify.annotations.NullMarked;
