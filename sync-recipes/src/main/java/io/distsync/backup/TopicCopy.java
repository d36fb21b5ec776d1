package io.distsync.backup;

import io.distsync.backend.FenceListing;
import io.distsync.backend.History;
import io.distsync.version.Version;

/** One attempt to copy a topic: its entries at one head, then its log up to that head if it is permanent, then its fences. */
final class TopicCopy {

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
            new LogCopy(topic, opening.details(), store.backend().info().maxPayloadBytes(), out)
                    .run(head, this::readLog);
        }
        return out.finish(head);
    }

    private History readLog(Version after, int limit) {
        History first = opening.log();
        return first != null && after.equals(opening.details().oldest())
                ? first
                : store.call(() -> store.backend().history(topic, after, limit));
    }

    /** Ignores the epoch, because a new epoch alone does not move the head. */
    static boolean isSamePosition(Version a, Version b) {
        return a.revision() == b.revision() && a.link() == b.link();
    }
}
