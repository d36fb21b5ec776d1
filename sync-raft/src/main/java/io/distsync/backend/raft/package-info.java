/** The backend that replicates topics among the application's own nodes with Apache Ratis. */
@NullMarked
package io.distsync.backend.raft;

import org.jspecify.annotations.NullMarked;
