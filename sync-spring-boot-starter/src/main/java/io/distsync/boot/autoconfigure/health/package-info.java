/** Auto-configuration for the health indicator. */
@NullMarked
package io.distsync.boot.autoconfigure.health;

import org.jspecify.annotations.NullMarked;
