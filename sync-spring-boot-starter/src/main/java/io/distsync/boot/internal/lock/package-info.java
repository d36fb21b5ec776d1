/** Support for locked methods, and lock adapters for ShedLock and Spring Integration. */
@NullMarked
package io.distsync.boot.internal.lock;

import org.jspecify.annotations.NullMarked;
