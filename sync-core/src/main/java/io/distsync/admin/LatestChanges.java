package io.distsync.admin;

import io.distsync.backend.Change;
import io.distsync.backend.History;
import io.distsync.internal.admin.StoreAccess;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the end of a topic's log. */
final class LatestChanges {

    private static final int COUNT = 20;

    /** Bounds the work if the store cannot find the end of a long log. */
    private static final int MAX_READS = 8;

    private LatestChanges() {}

    /** Returns the latest changes without their values, newest first, or nothing if the end of the log is out of reach. */
    static Optional<List<Map<String, Object>>> of(StoreAccess store, String topic) {
        Deque<Map<String, Object>> latest = new ArrayDeque<>();
        Version position = null;
        Version head = null;
        for (int reads = 0; reads < MAX_READS; reads++) {
            position = position != null ? position : store.await(store.admin().positionBefore(topic, COUNT));
            if (!(store.history(topic, position, Limits.MAX_PAGE) instanceof History.Changes page)) {
                latest.clear();
                position = null; // A trim has overtaken the read.
                continue;
            }
            head = head != null ? head : page.head();
            for (Change change : page.changes()) {
                position = change.version();
                latest.addFirst(describe(change));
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

    private static Map<String, Object> describe(Change change) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("version", change.version().toString());
        details.put("key", change.key());
        details.put("cause", change.cause().name());
        return details;
    }
}
