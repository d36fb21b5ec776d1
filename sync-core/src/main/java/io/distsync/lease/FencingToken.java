package io.distsync.lease;

import io.distsync.internal.text.TokenFormat;
import io.distsync.version.Version;
import java.util.HexFormat;

/**
 * A number that orders grants: a later grant has a larger token. A protected resource remembers the largest token that
 * it has seen and rejects smaller tokens. Topics have this check built in ({@link io.distsync.CommitBuilder#fence}).
 *
 * <p>See Martin Kleppmann, "How to do distributed locking", 2016.
 *
 * @param epoch the epoch of the topic at the time of the grant
 * @param revision the revision of the change that requested the grant
 */
public record FencingToken(long epoch, long revision) implements Comparable<FencingToken> {

    private static final int DIGITS = 16;

    public FencingToken {
        if (epoch < 0 || revision < 0) {
            throw new IllegalArgumentException(
                    "epoch and revision must not be negative: epoch=" + epoch + ", revision=" + revision);
        }
    }

    /** Returns the token that corresponds to the version. */
    public static FencingToken of(Version version) {
        return new FencingToken(version.epoch(), version.revision());
    }

    /**
     * Parses the format of {@link #toString()}.
     *
     * @throws IllegalArgumentException if the text has another format
     */
    public static FencingToken parse(String text) {
        if (text.length() != 2 * DIGITS + 1 || text.charAt(DIGITS) != '-') {
            throw new IllegalArgumentException("a fencing token has " + DIGITS + " hexadecimal digits, a hyphen and as"
                    + " many digits again, but this text has " + text.length() + " characters");
        }
        return new FencingToken(
                HexFormat.fromHexDigitsToLong(text, 0, DIGITS),
                HexFormat.fromHexDigitsToLong(text, DIGITS + 1, text.length()));
    }

    /** Returns the token as a version for {@link io.distsync.CommitBuilder#fence}. */
    public Version version() {
        return new Version(epoch, revision, 0);
    }

    @Override
    public int compareTo(FencingToken other) {
        return version().compareTo(other.version());
    }

    /**
     * Returns 33 characters that sort in token order, suitable for a header or a database column. Log lines, exception
     * messages and the endpoint show the same text.
     */
    @Override
    public String toString() {
        return TokenFormat.format(version());
    }
}
