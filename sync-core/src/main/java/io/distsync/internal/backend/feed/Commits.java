package io.distsync.internal.backend.feed;

import io.distsync.backend.Change;
import io.distsync.backend.Payload;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Functions on the changes of a commit. */
public final class Commits {

    /** The approximate heap size of a buffered change without its key and its payload. */
    private static final int CHANGE_BYTES = 200;

    private Commits() {}

    /** Returns the version of the last change. */
    public static Version end(List<Change> commit) {
        return commit.get(commit.size() - 1).version();
    }

    /** Returns whether a position is not before another one. A new epoch alone does not move a position. */
    public static boolean hasReached(Version position, Version goal) {
        return !goal.isNewerThan(position)
                || (goal.link() == position.link() && goal.revision() == position.revision());
    }

    /** Divides a page of the log into commits. The page may begin with the rest of a commit. */
    public static List<List<Change>> split(List<Change> page) {
        List<List<Change>> commits = new ArrayList<>();
        int from = 0;
        while (from < page.size()) {
            Change first = page.get(from);
            int to = Math.min(page.size(), from + Math.max(1, first.count() - first.index()));
            commits.add(to - from == page.size() ? page : List.copyOf(page.subList(from, to)));
            from = to;
        }
        return commits;
    }

    /** Returns the changes of the given keys. */
    public static List<Change> ofKeys(List<Change> commit, Set<String> keys) {
        for (int i = 0; i < commit.size(); i++) {
            if (!keys.contains(commit.get(i).key())) {
                return commit.stream().filter(each -> keys.contains(each.key())).toList();
            }
        }
        return commit;
    }

    /** Estimates the heap size of changes. A payload that is not encoded counts nothing. */
    public static long bytes(List<Change> changes) {
        long bytes = 0;
        for (int i = 0; i < changes.size(); i++) {
            bytes += bytes(changes.get(i));
        }
        return bytes;
    }

    /** Estimates the heap size of a change. A payload that is not encoded counts nothing. */
    public static long bytes(Change change) {
        Payload payload = change.payload();
        return (long) CHANGE_BYTES + change.key().length() + (payload == null ? 0 : Math.max(0, payload.knownSize()));
    }
}
