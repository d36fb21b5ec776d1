package io.distsync.backend.jdbc.internal.postgres;

import io.distsync.backend.Change;
import io.distsync.backend.History;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the history after a position from the log records behind it, and verifies that they continue the position. */
final class LogPage {

    private final Version after;
    private final Version base;
    private final Version head;
    private final List<Change> changes = new ArrayList<>();

    /** The oldest known position from which the records continue without a gap. */
    private @Nullable Version start;

    private boolean ended;

    /** Creates an empty page. The base is the position before the oldest retained change. */
    LogPage(Version after, Version base, Version head) {
        this.after = after.isAbsent() && base.revision() == 0 ? base : after;
        this.base = base;
        this.head = head;
    }

    /** Adds the next commit that ends after the position. A commit behind a gap belongs to a later page. */
    void add(long previousEpoch, List<Change> commit) {
        Change first = commit.get(0);
        Version previous = new Version(previousEpoch, first.version().revision() - 1, first.previousLink());
        if (start == null) {
            start = previous;
        } else {
            ended |= !previous.equals(changes.get(changes.size() - 1).version());
        }
        if (!ended) {
            changes.addAll(commit);
        }
    }

    History toHistory() {
        if (after.equals(head) || after.equals(start)) {
            return new History.Changes(changes, head);
        }
        for (int i = 0; i < changes.size(); i++) {
            if (changes.get(i).version().equals(after)) {
                return new History.Changes(changes.subList(i + 1, changes.size()), head);
            }
        }
        return new History.Gone(oldestReadable(), head);
    }

    /** Returns the base, unless someone else has deleted the records that follow the position. */
    private Version oldestReadable() {
        Version next = start == null ? head : start;
        return next.revision() > after.revision() && next.revision() > base.revision() ? next : base;
    }
}
