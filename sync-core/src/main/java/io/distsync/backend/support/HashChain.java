package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.RequestId;
import io.distsync.internal.backend.feed.Commits;
import io.distsync.version.Version;

/**
 * Computes and compares links. The link of a change hashes the previous link, the epoch, the revision and the request
 * id. Equal links imply equal histories, with a collision probability of 2^-64. The hash is not cryptographic.
 *
 * <p>Each input is multiplied by its own odd constant, and the sum passes through the finalizer of SplitMix64 (Steele,
 * Lea, Flood: Fast Splittable Pseudorandom Number Generators, OOPSLA 2014). The finalizer is a bijection, so links
 * collide only if the sums collide.
 */
public final class HashChain {

    // The constants are odd and random in all bits, so small multiples of them do not add up to zero.
    private static final long PREVIOUS = 0x9E3779B97F4A7C15L;
    private static final long EPOCH = 0xD1342543DE82EF95L;
    private static final long REVISION = 0xAF251AF3B0F025B5L;
    private static final long SENDER = 0xB564EF22EC7AECE5L;
    private static final long SEQUENCE = 0xF7C2EBC08F67F2B5L;

    private HashChain() {}

    /**
     * Returns the link of a change. It is never 0, and it is the same in every release.
     *
     * @param previous the link of the preceding change in the topic, or 0 at the start of a history
     * @param request the request id of the commit, or {@link RequestId#NONE} for an expiry
     */
    public static long next(long previous, long epoch, long revision, RequestId request) {
        long link = mix(previous * PREVIOUS
                + epoch * EPOCH
                + revision * REVISION
                + request.sender() * SENDER
                + request.sequence() * SEQUENCE);
        return link == 0 ? 1 : link;
    }

    /** Returns whether the change directly follows the version. */
    static boolean continues(Version at, Change change) {
        Version version = change.version();
        return change.previousLink() == at.link()
                && (version.epoch() == at.epoch()
                        ? version.revision() == at.revision() + 1
                        : version.epoch() > at.epoch());
    }

    /**
     * Returns whether both versions denote the same point of one history. A new epoch alone does not move that point.
     */
    static boolean samePosition(Version a, Version b) {
        return a.link() == b.link() && a.revision() == b.revision();
    }

    /** Returns whether a reader at the position has nothing more to read up to the head. */
    static boolean hasReached(Version position, Version head) {
        return Commits.hasReached(position, head);
    }

    private static long mix(long z) {
        long x = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        x = (x ^ (x >>> 27)) * 0x94D049BB133111EBL;
        return x ^ (x >>> 31);
    }
}
