/** Support for locked methods, and lock adapters for ShedLock and Spring Integration. */
@NullMarked
package io.distsync.boot.autoconfigure.lock;

import org.jspecify.annotations.NullMarked;
