/** Near caches: values in the memory of each node, which writes on any node invalidate. */
@NullMarked
package io.distsync.cache;

import org.jspecify.annotations.NullMarked;
