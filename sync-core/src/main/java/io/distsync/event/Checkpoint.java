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
 */
record Checkpoint(Version position, long retriedRevision) {

    static final Checkpoint START = new Checkpoint(Version.ABSENT, 0);

    static Checkpoint parse(String text) {
        long[] parts =
                Arrays.stream(text.split(":", -1)).mapToLong(Long::parseLong).toArray();
        if (parts.length != 4) {
            throw new UndecodableStateException("checkpoint '" + Text.quote(text) + "' is malformed");
        }
        return new Checkpoint(new Version(parts[0], parts[1], parts[2]), parts[3]);
    }

    Checkpoint at(Version next) {
        return new Checkpoint(next, retriedRevision);
    }

    String text() {
        return position.epoch() + ":" + position.revision() + ":" + position.link() + ":" + retriedRevision;
    }
}
