package io.distsync.backend.raft;

/** The hash of a member's whole state at a log position, for tests in other packages. */
public record StateHash(long index, String hash) {

    public static StateHash of(RaftSyncBackend backend) {
        StateDigest digest = backend.digest();
        return new StateHash(digest.index(), digest.hash());
    }
}
