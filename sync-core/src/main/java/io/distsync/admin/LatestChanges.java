package io.distsync.admin;

import io.distsync.backend.Change;
import io.distsync.backend.History;
import io.distsync.internal.admin.StoreAccess;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads the end of a topic's log. */
final class LatestChanges {

    /** The number of changes that a search covers. */
    static final int SEARCHED = Limits.MAX_PAGE;

    private static final int COUNT = 20;

    /** Bounds the work if the store cannot find the end of a long log. */
    private static final int MAX_READS = 8;

    private LatestChanges() {}

    /** Returns the latest changes of the keys that contain the filter, newest first, or nothing if the end of the log is out of reach. */
    static Optional<List<Change>> of(StoreAccess store, String topic, String filter) {
        return read(
                store,
                topic,
                filter.isEmpty() ? COUNT : SEARCHED,
                change -> change.key().contains(filter));
    }

    /** Returns the change of the key that has the version. */
    static Optional<Change> find(StoreAccess store, String topic, String key, String version) {
        Predicate<Change> wanted = change ->
                change.key().equals(key) && change.version().toString().equals(version);
        return Stream.of(COUNT, SEARCHED)
                .flatMap(depth -> read(store, topic, depth, wanted).orElse(List.of()).stream())
                .findFirst();
    }

    private static Optional<List<Change>> read(StoreAccess store, String topic, int depth, Predicate<Change> wanted) {
        Deque<Change> latest = new ArrayDeque<>();
        Version position = null;
        Version head = null;
        for (int reads = 0; reads < MAX_READS; reads++) {
            position = position != null ? position : store.await(store.admin().positionBefore(topic, depth));
            if (!(store.history(topic, position, Limits.MAX_PAGE) instanceof History.Changes page)) {
                latest.clear();
                position = null; // A trim has overtaken the read.
                continue;
            }
            head = head != null ? head : page.head();
            for (Change change : page.changes()) {
                position = change.version();
                if (wanted.test(change)) {
                    latest.addFirst(change);
                }
                if (latest.size() > COUNT) {
                    latest.removeLast();
                }
            }
            if (page.changes().isEmpty() || position.revision() >= head.revision()) {
                return Optional.of(List.copyOf(latest));
            }
        }
        return Optional.empty();
    }
}
