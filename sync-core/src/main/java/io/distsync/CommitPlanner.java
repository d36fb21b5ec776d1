package io.distsync;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.Mutation;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Turns operations into commits, based on the cached state of one topic. The planner performs no I/O.
 *
 * @param <T> the type of the topic's values
 */
final class CommitPlanner<T> {

    /*
     * Threads. Any thread may call attach() and requireOutsideFunction(). Only the combiner plans and acknowledges commits.
     */

    private static final long NO_THREAD = -1;

    private final TopicFormat<T> format;
    private final EntryCache cache = new EntryCache();
    private final long senderId = ThreadLocalRandom.current().nextLong();
    private long sequence;
    private volatile @Nullable Replica<T> replica;

    /** The thread inside an update function. A thread only compares this with its own id, so a stale read is harmless. */
    private long functionThreadId = NO_THREAD;

    CommitPlanner(TopicFormat<T> format) {
        this.format = format;
    }

    TopicFormat<T> format() {
        return format;
    }

    EntryCache cache() {
        return cache;
    }

    /** Sets the replica that receives this node's commits and supplies the changes of other nodes. */
    void attach(@Nullable Replica<T> view) {
        replica = view;
    }

    /** Copies a newer state from the replica into the cache, which avoids a predictable conflict. */
    void refreshFromReplica() {
        Replica<T> view = replica;
        if (view != null && cache.isBehind(view.current().version())) {
            cache.putIfNewer(view.known());
        }
    }

    /** Records the new head and updates the replica. Runs before the callers are notified, so they read their own writes. */
    void acknowledge(Committed committed) {
        cache.recordHead(committed.head());
        Replica<T> view = replica;
        if (view != null) {
            view.acknowledged(committed.outcomes());
        }
    }

    /** Returns the keys that must be read from the store before the batch can be drafted. */
    Set<String> missingKeys(List<WriteOperation<T, ?>> batch) {
        refreshFromReplica();
        Set<String> missing = Set.of();
        for (int i = 0; i < batch.size(); i++) {
            String key = batch.get(i).requiredKey();
            if (key != null && cache.get(key) == null) {
                missing = missing.isEmpty() ? new LinkedHashSet<>() : missing;
                missing.add(key);
            }
        }
        return missing;
    }

    /** Applies as many {@link BatchableOperation}s as fit into one commit, in order, and always the first. */
    Draft<T> draft(List<WriteOperation<T, ?>> batch) {
        Draft<T> draft = new Draft<>(this, batch.size());
        for (int i = 0; i < batch.size() && (i == 0 || !draft.isFull()); i++) {
            draft.add((BatchableOperation<T, ?>) batch.get(i));
            if (i > 0 && draft.isTooLarge()) {
                return draft(batch.subList(0, i)); // a draft cannot undo an operation
            }
        }
        return draft;
    }

    Commit commitOf(CommitOperation<T> operation) {
        return operation.toCommit(nextRequestId(), cache.head());
    }

    Commit commitOf(List<Check> checks, List<Mutation> mutations, List<Map<String, String>> headers) {
        Topic<T> topic = format.topic();
        return new Commit(
                topic.name(),
                nextRequestId(),
                cache.head(),
                checks,
                mutations,
                Selection.none(),
                topic.options(),
                headers);
    }

    private RequestId nextRequestId() {
        return new RequestId(senderId, ++sequence);
    }

    /** Calls an application's update function. */
    T callFunction(UnaryOperator<T> function, T before) {
        functionThreadId = Thread.currentThread().getId();
        try {
            T after = function.apply(before);
            if (after == null) {
                throw new NullPointerException("the update function of topic '"
                        + format.topic().givenName() + "' returned null; return the state unchanged, or delete it");
            }
            return after;
        } finally {
            functionThreadId = NO_THREAD;
        }
    }

    /** Rejects a write from inside an update function of the same topic, because the write would wait for the function. */
    void requireOutsideFunction() {
        if (functionThreadId == Thread.currentThread().getId()) {
            throw new IllegalStateException("an update function of topic '"
                    + format.topic().givenName() + "' must not update its own topic: return the new state instead");
        }
    }
}
