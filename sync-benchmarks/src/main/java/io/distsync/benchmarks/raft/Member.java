package io.distsync.benchmarks.raft;

/** A member of a {@link JvmCluster}, as its own child process sees it. */
interface Member {

    /** Returns whether the cluster is complete and this member is its leader or the owner of the state. */
    boolean leads();

    void increment();

    /** Reads the counter from the cluster. */
    long counter();
}
