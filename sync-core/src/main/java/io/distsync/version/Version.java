package io.distsync.version;

import io.distsync.internal.message.Text;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies one change in the history of a topic, and the entry that the change wrote.
 *
 * <p>Versions of one topic are ordered by epoch, then revision. These two numbers are not unique, because a store that
 * was rolled back reuses them for different changes. The {@code link} distinguishes such versions: it is a hash of all
 * changes up to this one. {@link #equals} compares all three parts. {@link #compareTo} ignores the link and is
 * therefore inconsistent with equals across histories.
 *
 * <p>A version is also a position in the log, meaning "after this change". As a position, {@link #ABSENT} means "before
 * the first change".
 *
 * <p>In the JSON of a web response, the starter adds the field {@code text} with the result of {@link #toString()}. A
 * version inside a stored value has only the numbers.
 *
 * @param epoch identifies a history; increases whenever the store loses or rewinds the history
 * @param revision the position in the topic's log; increases by one with each effective mutation
 * @param link the hash of the previous link, the epoch, the revision and the request id
 */
public record Version(long epoch, long revision, long link) implements Comparable<Version> {

    /** The version of an absent entry. It is lower than every version that a store assigns. */
    public static final Version ABSENT = new Version(0, 0, 0);

    /** An entity tag has quotes, and a proxy that compresses a response marks the tag as weak. */
    private static final Pattern ENTITY_TAG = Pattern.compile("(?:W/)?\"(.*)\"");

    private static final Pattern TEXT = Pattern.compile("([0-9]{1,19})-([0-9]{1,19})@([0-9a-f]{1,16})");

    public Version {
        if (epoch < 0 || revision < 0) {
            throw new IllegalArgumentException(
                    "epoch and revision must not be negative: epoch=" + epoch + ", revision=" + revision);
        }
    }

    /**
     * Parses the result of {@link #toString()}, which may be quoted as in an {@code ETag} or {@code If-Match} header. Spring uses this
     * method to bind a header, a request parameter or a path variable.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static Version of(String text) {
        Matcher tag = ENTITY_TAG.matcher(text);
        String bare = tag.matches() ? tag.group(1) : text;
        if (bare.equals("absent")) {
            return ABSENT;
        }
        Matcher parts = TEXT.matcher(bare);
        if (!parts.matches()) {
            throw new IllegalArgumentException("'" + Text.quote(text)
                    + "' is not a version, which has the form epoch-revision@link or is 'absent'");
        }
        return new Version(
                Long.parseLong(parts.group(1)),
                Long.parseLong(parts.group(2)),
                Long.parseUnsignedLong(parts.group(3), 16));
    }

    /** Returns whether this is {@link #ABSENT}. */
    public boolean isAbsent() {
        return epoch == 0 && revision == 0;
    }

    /** Returns whether this version is later than the other, by epoch and revision. */
    public boolean isNewerThan(Version other) {
        return epoch > other.epoch || (epoch == other.epoch && revision > other.revision);
    }

    @Override
    public int compareTo(Version other) {
        int byEpoch = Long.compare(epoch, other.epoch);
        return byEpoch != 0 ? byEpoch : Long.compare(revision, other.revision);
    }

    /** Returns {@code epoch-revision@link} or {@code absent}, which {@link #of} parses. Unlike the link as a number, this text survives JavaScript. */
    @Override
    public String toString() {
        return isAbsent() ? "absent" : epoch + "-" + revision + "@" + Long.toHexString(link);
    }
}
