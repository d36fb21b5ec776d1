/** Raft mode, with its endpoint, health and meters. */
@NullMarked
package io.distsync.boot.internal.raft;

import org.jspecify.annotations.NullMarked;
