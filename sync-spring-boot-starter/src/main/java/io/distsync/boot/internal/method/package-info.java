/** Parses method annotations, and intercepts the methods that run under a lock, a leadership or a shard. */
@NullMarked
package io.distsync.boot.internal.method;

import org.jspecify.annotations.NullMarked;
