/** Auto-configuration for the application's own registration. */
@NullMarked
package io.distsync.boot.autoconfigure.registry;

import org.jspecify.annotations.NullMarked;
