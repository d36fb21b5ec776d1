/** Compares Raft mode with etcd and Hazelcast. Each system runs as three processes on loopback. */
@NullMarked
package io.distsync.benchmarks.raft;

import org.jspecify.annotations.NullMarked;
