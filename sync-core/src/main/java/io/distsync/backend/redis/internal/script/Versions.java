package io.distsync.backend.redis.internal.script;

import io.distsync.backend.RequestId;
import io.distsync.internal.backend.VersionEncoding;
import io.distsync.version.Version;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Computes versions and links in the same way as the scripts. */
public final class Versions {

    private Versions() {}

    /** Returns the version that a change receives if its commit directly follows the head. */
    public static Version predict(Version head, RequestId request, int index) {
        long first = head.revision() + 1;
        String hashed = VersionEncoding.text(head) + " " + head.epoch() + "-" + first + " " + request;
        long link = ByteBuffer.wrap(Sha1.of(hashed.getBytes(StandardCharsets.US_ASCII)))
                .getLong();
        return new Version(head.epoch(), first + index, link(link, index));
    }

    /** Returns the link of a change, which consists of the commit hash and the index of the change. */
    static long link(String hash, int index) {
        return (Long.parseUnsignedLong(hash, 16) << 8) | index;
    }

    /** Returns the link of another change in the same commit. */
    static long link(long linkInCommit, int index) {
        return (linkInCommit & ~0xFFL) | index;
    }
}
