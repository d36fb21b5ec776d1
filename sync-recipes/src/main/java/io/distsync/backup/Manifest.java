package io.distsync.backup;

import java.util.List;

/**
 * The header and the trailer of a backup file.
 *
 * @param largest the largest value or logged commit in bytes, and its topic
 * @param longestLease the longest lease in milliseconds, and its topic
 * @param stateBytes a lower bound for the size of the restored state
 * @param discarded the numbers of the topics that a restore skips, counted from 0 in the order of their {@link Item.Start}
 */
record Manifest(
        BackupSummary summary,
        BackupOrigin origin,
        Maximum largest,
        Maximum longestLease,
        long stateBytes,
        List<Range> discarded) {

    record Maximum(long value, String topic) {

        static final Maximum NONE = new Maximum(0, "");

        Maximum max(Maximum other) {
            return other.value > value ? other : this;
        }
    }

    /** The numbers from {@code from} to before {@code to}. */
    record Range(long from, long to) {}

    boolean isDiscarded(long topicNumber) {
        return discarded.stream().anyMatch(range -> range.from() <= topicNumber && topicNumber < range.to());
    }
}
