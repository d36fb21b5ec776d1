/** Cluster-wide leader election with terms, priorities and fencing tokens. */
@NullMarked
package io.distsync.election;

import org.jspecify.annotations.NullMarked;
