package io.distsync.backend.raft;

/** The hash of a member's state after the log entry with the given index. */
record StateDigest(long index, String hash) {}
