package io.distsync.backend.redis.internal.script;

import io.distsync.backend.Change;
import io.distsync.backend.support.MalformedDataException;
import io.distsync.internal.backend.VersionEncoding;
import io.distsync.version.Version;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A message on the channel of a topic. It contains a commit record (see {@link LogEntries}), which a line with the
 * stream id may precede. For a large commit, or with a broadcaster, it contains only the new head.
 *
 * @param changes the changes of the commit, or an empty list if the message has only the head
 */
public record Message(Version head, List<Change> changes) {

    /**
     * Parses a message.
     *
     * @throws MalformedDataException if the bytes are not a valid message
     */
    public static Message parse(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        String line = LogEntries.line(in);
        if (!in.hasRemaining()) {
            return new Message(VersionEncoding.parse(line), List.of());
        }
        List<Change> changes =
                line.indexOf(' ') < 0 ? LogEntries.commit(line, in) : LogEntries.commit(ByteBuffer.wrap(bytes));
        return new Message(changes.get(changes.size() - 1).version(), changes);
    }
}
