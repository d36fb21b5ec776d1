package io.distsync.event;

import io.distsync.error.UndecodableStateException;
import io.distsync.internal.message.Text;
import io.distsync.version.Version;
import java.util.Arrays;

/**
 * The progress of a read model, which is stored atomically with its contents.
 *
 * @param position the position of the last processed event
 * @param retriedRevision the revision of the last parked event that was applied later, or 0
 * @param version the version of the projection that writes the generation
 */
record Checkpoint(Version position, long retriedRevision, int version) {

    /*
     * The stored form has four numbers. The checkpoint of a version above 1 inverts the link. Its last number is negative,
     * and also holds the version.
     */

    static final Checkpoint START = new Checkpoint(Version.ABSENT, 0, 1);

    private static final int VERSION_SHIFT = 48;

    /** Stands for the absent position in the checkpoint of a higher version. */
    private static final Version BEFORE_FIRST = new Version(0, 1, 0);

    static Checkpoint parse(String text) {
        long[] parts =
                Arrays.stream(text.split(":", -1)).mapToLong(Long::parseLong).toArray();
        if (parts.length != 4) {
            throw new UndecodableStateException("checkpoint '" + Text.quote(text) + "' is malformed");
        }
        Version stored = new Version(parts[0], parts[1], parts[2]);
        if (parts[3] >= 0) {
            return new Checkpoint(stored, parts[3], 1);
        }
        return new Checkpoint(
                stored.equals(BEFORE_FIRST) ? Version.ABSENT : inverted(stored),
                -parts[3] & ((1L << VERSION_SHIFT) - 1),
                (int) (-parts[3] >>> VERSION_SHIFT));
    }

    Checkpoint at(Version next) {
        return new Checkpoint(next, retriedRevision, version);
    }

    Checkpoint afterRetryOf(Version parked) {
        return new Checkpoint(position, parked.revision(), version);
    }

    String text() {
        return version == 1
                ? text(position, retriedRevision)
                : text(
                        position.isAbsent() ? BEFORE_FIRST : inverted(position),
                        -(((long) version << VERSION_SHIFT) | retriedRevision));
    }

    private static String text(Version stored, long last) {
        return stored.epoch() + ":" + stored.revision() + ":" + stored.link() + ":" + last;
    }

    private static Version inverted(Version position) {
        return new Version(position.epoch(), position.revision(), ~position.link());
    }
}
