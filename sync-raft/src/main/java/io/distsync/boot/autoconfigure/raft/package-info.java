/** Auto-configuration for Raft mode. */
@NullMarked
package io.distsync.boot.autoconfigure.raft;

import org.jspecify.annotations.NullMarked;
