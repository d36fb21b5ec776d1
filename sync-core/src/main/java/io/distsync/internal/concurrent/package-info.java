/** Concurrency building blocks that the service, the backends and the recipes share. Internal: not for applications. */
@NullMarked
package io.distsync.internal.concurrent;

import org.jspecify.annotations.NullMarked;
