/** Auto-configuration for the {@code sync:} import, {@link io.distsync.boot.LiveProperties} and their endpoint. */
@NullMarked
package io.distsync.boot.autoconfigure.config;

import org.jspecify.annotations.NullMarked;
