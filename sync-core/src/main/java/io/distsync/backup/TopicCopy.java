package io.distsync.backup;

import io.distsync.backend.Change;
import io.distsync.backend.FenceListing;
import io.distsync.backend.History;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.List;

/** One attempt to copy a topic: its entries at one head, then its log up to that head if it is permanent, then its fences. */
final class TopicCopy {

    /** The most that a page of the log holds if each change has the largest possible payload. */
    private static final int LOG_PAGE_BYTES = 32 << 20;

    private final StoreRequests store;
    private final String topic;
    private final Opening opening;
    private final TopicWriter out;

    TopicCopy(StoreRequests store, String topic, Opening opening, TopicWriter out) {
        this.store = store;
        this.topic = topic;
        this.opening = opening;
        this.out = out;
    }

    Tally run() {
        Version head = opening.page().head();
        FenceListing fences = opening.fences();
        if (opening.page().more()) {
            head = new EntryCut(store, topic, out).run();
            fences = store.firstFences(topic);
        } else {
            out.addAll(opening.reading());
        }
        store.forEachFence(topic, fences, out::fence);
        if (out.needsLog()) {
            copyLog(head);
        }
        return out.finish(head);
    }

    private void copyLog(Version head) {
        int limit = Opening.isSmall(opening.details())
                ? Limits.MAX_PAGE
                : Math.max(
                        1,
                        Math.min(
                                Limits.MAX_PAGE,
                                LOG_PAGE_BYTES / store.backend().info().maxPayloadBytes()));
        Version position = opening.details().oldest();
        History page = opening.log();
        while (!isSamePosition(position, head)) {
            Version after = position;
            position = copyPage(
                    page != null ? page : store.call(() -> store.backend().history(topic, after, limit)), head);
            page = null;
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

    /** Ignores the epoch, because a new epoch alone does not move the head. */
    static boolean isSamePosition(Version a, Version b) {
        return a.revision() == b.revision() && a.link() == b.link();
    }
}
