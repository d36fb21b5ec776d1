/** Auto-configuration for event stores and projections. */
@NullMarked
package io.distsync.boot.autoconfigure.event;

import org.jspecify.annotations.NullMarked;
