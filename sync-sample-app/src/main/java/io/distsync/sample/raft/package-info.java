/** Shows the members of the Raft cluster. */
@NullMarked
package io.distsync.sample.raft;

import org.jspecify.annotations.NullMarked;
