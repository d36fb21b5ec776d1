/** Live configuration: versioned documents of properties that every node binds in the same order. */
@NullMarked
package io.distsync.config;

import org.jspecify.annotations.NullMarked;
