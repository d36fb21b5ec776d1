package io.distsync.backup;

import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.TopicOptions;
import io.distsync.version.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One record in the body of a backup file. The items between a {@link Start} and an {@link End} build one topic in their order. */
sealed interface Item {

    /** Starts a topic, whose stored log follows the position. Without a stored log, the position is any earlier head. */
    record Start(String topic, TopicOptions options, Version position) implements Item {}

    /** Creates or replaces an entry. It has an expiry if it has a lease id. */
    record Put(Entry entry, @Nullable Expiry expiry) implements Item {}

    /** Removes an entry, if an earlier item has created it. */
    record Remove(String key) implements Item {}

    /** Continues the log with one commit. */
    record Logged(List<Change> changes) implements Item {}

    record Fence(String name, Version token) implements Item {}

    record End(Version head) implements Item {}

    /** Returns the size that counts against the payload limit. */
    default long payloadBytes() {
        if (this instanceof Logged logged) {
            return logged.changes().stream()
                    .map(Change::payload)
                    .mapToLong(payload -> payload == null ? 0 : payload.bytes().length)
                    .sum();
        }
        return this instanceof Put put ? put.entry().payload().bytes().length : 0;
    }
}
