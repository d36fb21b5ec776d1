package io.distsync.lease;

/** The holder of a lease that can fence its writes: a lock grant, a leader's term, a shard or the run of a job. No method blocks. */
public interface FencedHolder {

    /** Returns a token that is greater than that of every earlier holder, for a resource outside the store. */
    FencingToken token();

    /** Returns the fence for an update, a commit, an append or a transaction. */
    Fence fence();

    /** Returns whether this holder may still work. The result turns permanently false before a successor can start. */
    boolean isValid();
}
