/** Compares Raft mode with etcd. Each system has three members on loopback. */
@NullMarked
package io.distsync.benchmarks.raft;

import org.jspecify.annotations.NullMarked;
