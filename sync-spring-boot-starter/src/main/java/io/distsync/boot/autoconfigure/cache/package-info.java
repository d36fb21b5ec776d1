/** Auto-configuration for near caches and Spring's cache abstraction. */
@NullMarked
package io.distsync.boot.autoconfigure.cache;

import org.jspecify.annotations.NullMarked;
