/** The health indicator of the synchronisation service. */
@NullMarked
package io.distsync.boot.internal.health;

import org.jspecify.annotations.NullMarked;
