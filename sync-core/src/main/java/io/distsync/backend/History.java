package io.distsync.backend;

import io.distsync.version.Version;
import java.util.List;

/** The result of reading the log of a topic. */
public sealed interface History {

    /**
     * A page of complete commits, oldest first.
     *
     * @param head the head of the topic at the time of the read
     */
    record Changes(List<Change> changes, Version head) implements History {
        public Changes {
            changes = List.copyOf(changes);
        }
    }

    /**
     * The requested position was trimmed from the log or is not part of the current history.
     *
     * @param oldest the oldest position from which the log can be read
     * @param head the head of the topic
     */
    record Gone(Version oldest, Version head) implements History {}

    /** Returns the history after a position in a topic that was never written or has been dropped. */
    static History ofAbsentTopic(Version after) {
        return after.isAbsent() ? new Changes(List.of(), Version.ABSENT) : new Gone(Version.ABSENT, Version.ABSENT);
    }
}
