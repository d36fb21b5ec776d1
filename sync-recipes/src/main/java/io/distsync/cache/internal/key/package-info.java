/** The translation of cache keys into ids that are equal on all nodes. Start at {@code KeyIds}. */
@NullMarked
package io.distsync.cache.internal.key;

import org.jspecify.annotations.NullMarked;
