/** Finds and calls the methods that are annotated with {@code @SyncListener}. */
@NullMarked
package io.distsync.boot.internal.listener;

import org.jspecify.annotations.NullMarked;
