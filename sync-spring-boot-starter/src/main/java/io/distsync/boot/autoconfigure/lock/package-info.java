/** Auto-configuration for locked methods and lock adapters. */
@NullMarked
package io.distsync.boot.autoconfigure.lock;

import org.jspecify.annotations.NullMarked;
