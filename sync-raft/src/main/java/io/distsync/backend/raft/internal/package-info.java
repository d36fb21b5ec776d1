/** The log events, which all parts of the Raft backend share. */
@NullMarked
package io.distsync.backend.raft.internal;

import org.jspecify.annotations.NullMarked;
