/** Auto-configuration for meters, and the types that document them. */
@NullMarked
package io.distsync.boot.autoconfigure.metrics;

import org.jspecify.annotations.NullMarked;
