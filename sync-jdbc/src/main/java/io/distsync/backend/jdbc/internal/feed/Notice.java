package io.distsync.backend.jdbc.internal.feed;

import io.distsync.backend.Change;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * One line of a notification: {@code topic epoch revision link}, and for a single commit also {@code previousLink buckets}.
 *
 * <p>Every database user can listen, so a notice has neither values nor keys. A bucket is one of 4,096 groups of keys.
 *
 * @param previousLink the link before the commit
 * @param buckets the buckets of the changed keys, or an empty set if any key may have changed
 */
public record Notice(String topic, Version head, long previousLink, Set<Integer> buckets) {

    private static final int BUCKETS = 4_096;

    public static Notice ofHead(String topic, Version head) {
        return new Notice(topic, head, 0, Set.of());
    }

    public static Notice ofCommit(String topic, List<Change> commit) {
        Set<Integer> buckets = new HashSet<>();
        commit.forEach(change -> buckets.add(bucket(topic, change.key())));
        return new Notice(
                topic, commit.get(commit.size() - 1).version(), commit.get(0).previousLink(), buckets);
    }

    /** Returns {@code null} if the line is not a notice. Another client may send anything on the channel. */
    public static @Nullable Notice parse(String line) {
        String[] parts = line.split(" ", -1);
        try {
            Version head = new Version(Long.parseLong(parts[1]), Long.parseLong(parts[2]), Long.parseLong(parts[3]));
            return parts.length < 6
                    ? ofHead(parts[0], head)
                    : new Notice(
                            parts[0],
                            head,
                            Long.parseLong(parts[4]),
                            Stream.of(parts[5].split(",", -1))
                                    .map(Integer::valueOf)
                                    .collect(Collectors.toSet()));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            return null;
        }
    }

    /** All nodes must agree on this function. */
    static int bucket(String topic, String key) {
        CRC32 checksum = new CRC32();
        checksum.update((topic + " " + key).getBytes(StandardCharsets.UTF_8));
        return (int) (checksum.getValue() % BUCKETS);
    }

    boolean isCommit() {
        return !buckets.isEmpty();
    }

    public String toLine() {
        String line = topic + " " + head.epoch() + " " + head.revision() + " " + head.link();
        return isCommit()
                ? line + " " + previousLink + " "
                        + buckets.stream().map(String::valueOf).collect(Collectors.joining(","))
                : line;
    }
}
