/** Micrometer observations, which provide spans and timers for the synchronisation service. */
@NullMarked
package io.distsync.boot.autoconfigure.observation;

import org.jspecify.annotations.NullMarked;
