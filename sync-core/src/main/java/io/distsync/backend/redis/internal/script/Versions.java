package io.distsync.backend.redis.internal.script;

/** Computes links in the same way as the scripts. */
public final class Versions {

    private Versions() {}

    /** Returns the link of a change, which consists of the commit hash and the index of the change. */
    static long link(String hash, int index) {
        return (Long.parseUnsignedLong(hash, 16) << 8) | index;
    }

    /** Returns the link of another change in the same commit. */
    static long link(long linkInCommit, int index) {
        return (linkInCommit & ~0xFFL) | index;
    }
}
