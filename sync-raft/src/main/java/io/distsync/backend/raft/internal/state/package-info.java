/** The replicated state, the commands that change it, and their binary formats. Start at {@code Topics}. */
@NullMarked
package io.distsync.backend.raft.internal.state;

import org.jspecify.annotations.NullMarked;
