/** Service registration, discovery and health checks. */
@NullMarked
package io.distsync.registry;

import org.jspecify.annotations.NullMarked;
