package io.distsync.backend.raft;

import io.distsync.backend.Change;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.FenceListing;
import io.distsync.backend.History;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.StoreSnapshot;
import io.distsync.backend.TimedPage;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Copies values that leave the replicated state. A {@link Payload} caches its decoded object. In the state, that object
 * would occupy memory and could change the result of an addition on one member only. The copies share the bytes.
 */
final class Detached {

    private Detached() {}

    static Page page(Page page) {
        return page.entries().isEmpty()
                ? page
                : new Page(
                        page.head(),
                        page.entries().stream().map(Detached::entry).toList(),
                        page.more());
    }

    static TimedPage timedPage(TimedPage timed) {
        return new TimedPage(page(timed.page()), timed.remainingMillis());
    }

    static History history(History history) {
        return history instanceof History.Changes page
                ? new History.Changes(changes(page.changes()), page.head())
                : history;
    }

    static List<Change> changes(List<Change> changes) {
        return changes.stream().map(Detached::change).toList();
    }

    static CommitResult result(CommitResult result) {
        if (result instanceof CommitResult.Committed committed) {
            List<@Nullable Change> outcomes =
                    new ArrayList<>(committed.outcomes().size());
            committed.outcomes().forEach(outcome -> outcomes.add(outcome == null ? null : change(outcome)));
            return new CommitResult.Committed(committed.head(), outcomes, page(committed.selected()));
        }
        if (result instanceof CommitResult.Conflict conflict) {
            var failed = conflict.failed().stream().map(Detached::failedCheck).toList();
            return new CommitResult.Conflict(conflict.head(), failed, page(conflict.selected()));
        }
        return result;
    }

    private static CommitResult.FailedCheck failedCheck(CommitResult.FailedCheck failed) {
        Entry entry = failed.entry();
        return entry == null ? failed : new CommitResult.FailedCheck(failed.check(), entry(entry), failed.fence());
    }

    private static Entry entry(Entry entry) {
        return new Entry(entry.key(), Payload.ofBytes(entry.payload().bytes()), entry.version(), entry.leaseId());
    }

    private static Change change(Change change) {
        Payload payload = change.payload();
        if (payload == null) {
            return change;
        }
        return new Change(
                change.version(),
                change.previousLink(),
                change.key(),
                change.previous(),
                Payload.ofBytes(payload.bytes()),
                change.cause(),
                change.request(),
                change.index(),
                change.count(),
                change.headers());
    }

    /** A snapshot whose results are copies. */
    record Snapshot(StoreSnapshot shared) implements StoreSnapshot {

        @Override
        public TopicListing listTopics(TopicFilter filter, @Nullable String cursor, int limit) {
            return shared.listTopics(filter, cursor, limit);
        }

        @Override
        public Optional<TopicDetails> describe(String topic) {
            return shared.describe(topic);
        }

        @Override
        public TimedPage entries(String topic, @Nullable String after, int maxBytes) {
            return timedPage(shared.entries(topic, after, maxBytes));
        }

        @Override
        public FenceListing listFences(String topic, @Nullable String cursor, int limit) {
            return shared.listFences(topic, cursor, limit);
        }

        @Override
        public History history(String topic, Version after, int limit) {
            return Detached.history(shared.history(topic, after, limit));
        }

        @Override
        public void close() {
            shared.close();
        }
    }
}
