package io.distsync.admin.internal;

import io.distsync.backend.Change;
import io.distsync.backend.History;
import io.distsync.backend.TopicDetails;
import io.distsync.error.RejectedException;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads a topic's log in pages, from its end to its start. A cursor names a revision, so later commits do not shift a page.
 *
 * <p>A store reads only forwards, and seeks at most 1,000 changes before its head. An older page is therefore read from the start of the log.
 */
record LogReader(StoreAccess store, String topic, TopicDetails details) {

    private static final String CURSOR = "before-";
    private static final int LATEST_COUNT = 20;
    private static final int MAX_COUNT = 100;

    /** Bounds the work of each poll if the store cannot find the end of a long log. */
    private static final int MAX_LATEST_READS = 8;

    private static final int MAX_OLDER_READS = 200;
    private static final int MAX_DISTANCE = 100_000;

    /**
     * @param changes newest first
     * @param older the cursor of the next page, or {@code null} at the start of the log
     */
    record LogPage(List<Change> changes, @Nullable String older) {}

    /** Tells a cursor of the log from one of the entries, which ends with a dot. */
    static boolean isCursor(String cursor) {
        return cursor.matches(CURSOR + "\\d{1,18}");
    }

    /** Returns the latest changes of the keys that contain the filter, or nothing if the end of the log is out of reach. */
    Optional<LogPage> latest(String filter) {
        Version start = seek(filter.isEmpty() ? LATEST_COUNT : Limits.MAX_PAGE);
        return read(start, Long.MAX_VALUE, LATEST_COUNT, keyContains(filter), MAX_LATEST_READS);
    }

    LogPage older(String cursor, String filter, int limit) {
        long last = Long.parseLong(cursor.substring(CURSOR.length())) - 1;
        int count = Math.min(limit, MAX_COUNT);
        return upTo(last, filter.isEmpty() ? count : Limits.MAX_PAGE, count, keyContains(filter));
    }

    /** Returns the change of the key that has the version. */
    Optional<Change> find(String key, Version version) {
        Predicate<Change> wanted =
                change -> change.key().equals(key) && change.version().equals(version);
        return upTo(version.revision(), 1, 1, wanted).changes().stream().findAny();
    }

    private static Predicate<Change> keyContains(String filter) {
        return change -> change.key().contains(filter);
    }

    private LogPage upTo(long last, int searched, int count, Predicate<Change> wanted) {
        Version start = startBefore(last, searched);
        boolean isNear = Math.min(last, details.head().revision()) - start.revision() <= MAX_DISTANCE;
        Optional<LogPage> page = isNear ? read(start, last, count, wanted, MAX_OLDER_READS) : Optional.empty();
        return page.orElseThrow(() -> new RejectedException("revision " + last + " of topic '" + topic
                + "' is out of reach, because the log is too long or moves too fast; import the value from a backup"));
    }

    /** A seek counts from the present head, so it falls short if a writer has just moved that head. */
    private Version startBefore(long last, int searched) {
        long later = Math.max(0, details.head().revision() - last);
        if (later >= Limits.MAX_PAGE) {
            return details.oldest();
        }
        Version near = seek((int) Math.min(Limits.MAX_PAGE, later + searched));
        Version start = near.revision() < last ? near : seek(Limits.MAX_PAGE);
        return start.revision() < last ? start : details.oldest();
    }

    private Version seek(int changes) {
        return store.await(store.admin().positionBefore(topic, changes));
    }

    private Optional<LogPage> read(Version start, long last, int count, Predicate<Change> wanted, int maxReads) {
        Deque<Change> found = new ArrayDeque<>();
        Version position = start;
        long end = last;
        long oldest = details.oldest().revision();
        long newestOmitted = start.revision();
        for (int reads = 0; position.revision() < end; reads++) {
            if (reads == maxReads) {
                return Optional.empty();
            }
            History history =
                    store.history(topic, position, (int) Math.min(Limits.MAX_PAGE, end - position.revision()));
            if (history instanceof History.Gone trimmed) {
                found.clear();
                position = trimmed.oldest();
                oldest = position.revision();
                newestOmitted = oldest;
            } else if (history instanceof History.Changes page) {
                end = Math.min(end, (page.changes().isEmpty() ? position : page.head()).revision());
                for (Change change : page.changes()) {
                    position = change.version();
                    if (position.revision() <= end && wanted.test(change)) {
                        found.addFirst(change);
                    }
                    if (found.size() > count) {
                        newestOmitted = found.removeLast().version().revision();
                    }
                }
            }
        }
        return Optional.of(
                new LogPage(List.copyOf(found), newestOmitted > oldest ? CURSOR + (newestOmitted + 1) : null));
    }
}
