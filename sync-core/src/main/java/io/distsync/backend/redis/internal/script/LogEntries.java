package io.distsync.backend.redis.internal.script;

import static io.distsync.backend.redis.internal.script.ScriptArguments.ascii;

import io.distsync.backend.Change;
import io.distsync.backend.Change.Cause;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.redis.internal.RedisLogEvent;
import io.distsync.backend.support.KeyEncoding;
import io.distsync.backend.support.MalformedDataException;
import io.distsync.internal.backend.VersionEncoding;
import io.distsync.version.Version;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Parses and encodes the stream entries of a log. Each commit is one entry, whose id is the {@code epoch-revision} of its last
 * change. The only field, {@code c}, holds the record: a header, a line feed and a MessagePack array. The array has the
 * key and payload of each change, followed by the {@linkplain HeaderEncoding change headers} if there are any. Spaces
 * separate the parts of the record header:
 *
 * <ol>
 *   <li>one letter for each change: W write, K write without a logged payload, D delete, X expiry
 *   <li>the commit hash in 14 hexadecimal digits; the link of a change appends its index in two more digits
 *   <li>the request id
 *   <li>the store time in ms
 *   <li>the head before the commit
 *   <li>the previous version of each changed entry, in the order of first change
 * </ol>
 *
 * <p>A restored commit from another kind of store has arbitrary links. In place of the hash, its record has the digit
 * {@code f} and the 16 digits of each link. That number exceeds 64 bits, so earlier releases skip the entry instead of
 * computing wrong versions.
 */
public final class LogEntries {

    private static final Logger log = LoggerFactory.getLogger(LogEntries.class);

    private static final int PREVIOUS_HEAD_FIELD = 4;
    private static final int FIRST_VERSION_FIELD = 5;

    private static final String LISTED_LINKS = "f";
    private static final int LINK_DIGITS = 16;
    private static final int HASH_DIGITS = 14;

    private LogEntries() {}

    /**
     * Returns the changes after the position, in order. Skips malformed entries and stops at the first gap in the
     * links.
     */
    static List<Change> changes(List<?> entries, Version after) {
        List<String> problems = new ArrayList<>(0);
        List<Change> changes = changes(entries, after, problems);
        if (!problems.isEmpty()) {
            RedisLogEvent.FEED_ENTRY_FOREIGN
                    .on(log)
                    .log("Skipped {} malformed log entries; the first: {}", problems.size(), problems.get(0));
        }
        return changes;
    }

    private static List<Change> changes(List<?> entries, Version after, List<String> problems) {
        List<Change> changes = new ArrayList<>(entries.size());
        long link = after.link();
        for (int i = 0; i < entries.size(); i++) {
            for (Change change : commitOrNothing(Replies.list(entries, i), problems)) {
                if (changes.isEmpty() && isUpTo(change.version(), after)) {
                    continue;
                }
                if (change.previousLink() != link) {
                    return changes;
                }
                link = change.version().link();
                changes.add(change);
            }
        }
        return changes;
    }

    private static List<Change> commitOrNothing(List<?> entry, List<String> problems) {
        try {
            return commit(Replies.text(entry, 0), Replies.bytes(Replies.list(entry, 1), 1));
        } catch (MalformedDataException e) {
            problems.add(String.valueOf(e.getMessage()));
            return List.of();
        }
    }

    private static boolean isUpTo(Version version, Version position) {
        return version.epoch() == position.epoch() && version.revision() <= position.revision();
    }

    /** Parses the record of the commit with the given stream id. */
    public static List<Change> commit(String id, byte[] record) {
        return commit(id, ByteBuffer.wrap(record));
    }

    /** Parses the record that starts at the position of the buffer. */
    static List<Change> commit(String id, ByteBuffer record) {
        return commit(line(record).split(" ", -1), id, record);
    }

    /**
     * Parses a record without a stream id. Such a commit stays in the epoch of the previous head, which determines its
     * id.
     */
    static List<Change> commit(ByteBuffer record) {
        String[] header = line(record).split(" ", -1);
        try {
            Version before = VersionEncoding.parse(header[PREVIOUS_HEAD_FIELD]);
            return commit(header, before.epoch() + "-" + (before.revision() + header[0].length()), record);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new MalformedDataException("malformed channel message");
        }
    }

    private static List<Change> commit(String[] header, String id, ByteBuffer record) {
        try {
            MessagePack.Reader contents = new MessagePack.Reader(record);
            String operations = header[0];
            int count = operations.length();
            int elements = contents.array();
            if (count == 0 || (elements != 2 * count && elements != 2 * count + 1)) {
                throw new MalformedDataException("log entry " + id + " has a wrong number of changes");
            }
            int dash = id.indexOf('-');
            long epoch = Long.parseLong(id, 0, dash, 10);
            long first = Long.parseLong(id, dash + 1, id.length(), 10) - count + 1;
            RequestId request = VersionEncoding.request(header[2]);
            int[] next = {FIRST_VERSION_FIELD};
            Predecessors predecessors = new Predecessors(() -> VersionEncoding.parse(header[next[0]++]));
            long previousLink =
                    VersionEncoding.parse(header[PREVIOUS_HEAD_FIELD]).link();
            List<Change> changes = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                char operation = operations.charAt(i);
                Cause cause = cause(operation);
                String key = KeyEncoding.decode(contents.bytes());
                byte[] payload = contents.bytes();
                Version version = new Version(epoch, first + i, link(header[1], i));
                Version resulting = cause == Cause.WRITE ? version : Version.ABSENT;
                changes.add(new Change(
                        version,
                        previousLink,
                        key,
                        predecessors.replacedBy(key, resulting),
                        operation == 'W' ? Payload.ofBytes(payload) : null,
                        cause,
                        request,
                        i,
                        count));
                previousLink = version.link();
            }
            return elements == 2 * count
                    ? changes
                    : withHeaders(changes, HeaderEncoding.parse(contents.bytes(), count));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new MalformedDataException("log entry " + id + " is malformed");
        }
    }

    private static long link(String links, int index) {
        if (links.length() <= LINK_DIGITS) {
            return Versions.link(links, index);
        }
        int from = LISTED_LINKS.length() + index * LINK_DIGITS;
        return Long.parseUnsignedLong(links, from, from + LINK_DIGITS, 16);
    }

    /** Returns the stream id of a restored commit, its record before the store time, and its record after that time. */
    static List<byte[]> encode(Version before, List<Change> commit) {
        Change last = commit.get(commit.size() - 1);
        StringBuilder operations = new StringBuilder();
        StringBuilder versions = new StringBuilder(" " + VersionEncoding.text(before));
        Set<String> keys = new HashSet<>();
        for (Change change : commit) {
            operations.append(operation(change));
            if (keys.add(change.key())) {
                versions.append(' ').append(VersionEncoding.text(change.previous()));
            }
        }
        return List.of(
                ascii(last.version().epoch() + "-" + last.version().revision()),
                ascii(operations + " " + links(commit) + " " + last.request() + " "),
                body(versions + "\n", commit));
    }

    private static String links(List<Change> commit) {
        long first = commit.get(0).version().link();
        return commit.stream().allMatch(change -> change.version().link() == Versions.link(first, change.index()))
                ? VersionEncoding.link(first).substring(0, HASH_DIGITS)
                : commit.stream()
                        .map(change -> VersionEncoding.link(change.version().link()))
                        .collect(Collectors.joining("", LISTED_LINKS, ""));
    }

    private static byte[] body(String restOfHeader, List<Change> commit) {
        List<Map<String, String>> headers = commit.stream().map(Change::headers).toList();
        boolean hasHeaders = !headers.stream().allMatch(Map::isEmpty);
        MessagePack.Writer body =
                new MessagePack.Writer().raw(ascii(restOfHeader)).array(2 * commit.size() + (hasHeaders ? 1 : 0));
        for (Change change : commit) {
            Payload payload = change.payload();
            body.add(KeyEncoding.encode(change.key()));
            body.add(payload == null ? new byte[0] : payload.bytes());
        }
        if (hasHeaders) {
            body.add(HeaderEncoding.bytes(headers));
        }
        return body.toBytes();
    }

    private static char operation(Change change) {
        return switch (change.cause()) {
            case WRITE -> change.payload() == null ? 'K' : 'W';
            case DELETE -> 'D';
            case EXPIRED -> 'X';
        };
    }

    private static List<Change> withHeaders(List<Change> changes, List<Map<String, String>> headers) {
        for (int i = 0; i < changes.size(); i++) {
            changes.set(i, changes.get(i).withHeaders(headers.get(i)));
        }
        return changes;
    }

    /** Returns the text up to the next line feed, and moves the buffer past the line feed. */
    @SuppressWarnings("ByteBufferBackingArray") // every buffer here wraps an array from its beginning
    static String line(ByteBuffer in) {
        byte[] bytes = in.array();
        int from = in.position();
        int end = from;
        while (end < in.limit() && bytes[end] != '\n') {
            end++;
        }
        in.position(Math.min(end + 1, in.limit()));
        return new String(bytes, from, end - from, StandardCharsets.US_ASCII);
    }

    private static Cause cause(char operation) {
        return switch (operation) {
            case 'W', 'K' -> Cause.WRITE;
            case 'D' -> Cause.DELETE;
            case 'X' -> Cause.EXPIRED;
            default -> throw new MalformedDataException("unknown operation: '" + operation + "'");
        };
    }
}
