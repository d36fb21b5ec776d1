/** The meters of the synchronisation service. */
@NullMarked
package io.distsync.boot.internal.metrics;

import org.jspecify.annotations.NullMarked;
