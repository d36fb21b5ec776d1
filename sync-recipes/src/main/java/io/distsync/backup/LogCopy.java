package io.distsync.backup;

import io.distsync.backend.Change;
import io.distsync.backend.History;
import io.distsync.backend.TopicDetails;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.List;

/** Copies the permanent log of a topic. */
record LogCopy(String topic, TopicDetails details, int maxPayloadBytes, TopicWriter out) {

    /** The most that a page of the log holds if each change has the largest possible payload. */
    private static final int LOG_PAGE_BYTES = 32 << 20;

    interface Pages {
        History read(Version after, int limit);
    }

    void run(Version head, Pages pages) {
        int limit = Opening.isSmall(details)
                ? Limits.MAX_PAGE
                : Math.max(1, Math.min(Limits.MAX_PAGE, LOG_PAGE_BYTES / maxPayloadBytes));
        Version position = details.oldest();
        while (!TopicCopy.isSamePosition(position, head)) {
            position = copyPage(pages.read(position, limit), head);
        }
    }

    /** Returns the version of the last copied change. */
    private Version copyPage(History page, Version head) {
        List<Change> changes = page instanceof History.Changes found ? found.changes() : List.of();
        Version position = null;
        for (int i = 0;
                i < changes.size() && !changes.get(i).version().isNewerThan(head);
                i += changes.get(i).count()) {
            List<Change> commit = changes.subList(i, i + changes.get(i).count());
            out.log(commit);
            position = commit.get(commit.size() - 1).version();
        }
        if (position == null) {
            throw new OvertakenException(topic, "lost a part of its log");
        }
        return position;
    }
}
