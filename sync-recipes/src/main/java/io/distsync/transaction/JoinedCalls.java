package io.distsync.transaction;

import io.distsync.backend.BackendTransaction;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.backend.StagingArea;
import io.distsync.error.NotAppliedException;
import io.distsync.error.StaleTokenException;
import io.distsync.internal.backend.feed.UnchangedEntries;
import io.distsync.internal.concurrent.LockedTopics;
import io.distsync.internal.concurrent.LockedTopics.Lock;
import io.distsync.internal.context.GrantScopes;
import io.distsync.internal.message.Text;
import io.distsync.internal.service.RecipeMap;
import io.distsync.internal.text.TokenFormat;
import io.distsync.time.TimeSource;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The calls of one transaction to the store, with the locks and the provisional changes that they leave. */
final class JoinedCalls {

    /*
     * Idea. Each call runs the ordinary code of a map or an event store, on a new copy that has no cached state and no view.
     * The copy sends its requests to the transaction. It therefore stores the same bytes as the original, and it takes every
     * provisional version with it when the call ends.
     *
     * A write locks the head before its first read, so no other writer can cause a conflict. It does so even if an earlier
     * call has locked the head, because a rollback to a savepoint may have released that lock.
     *
     * Threads. Only the owner uses an instance.
     */

    enum Access {
        READ,
        /** A read that needs no positions, so staged events can stay where they are. */
        READ_WITHOUT_MOVING,
        WRITE
    }

    private enum Phase {
        ACTIVE,
        VERIFIED,
        ENDED
    }

    private final Thread owner = Thread.currentThread();
    private final LockedTopics lockedTopics;
    private final LockedTopics.Holder locks;
    private final GrantScopes holders;
    private final BackendTransaction store;
    private final Map<String, ProvisionalCommits> commitsByTopic = new LinkedHashMap<>();
    private final Set<String> topicsInWrite = new HashSet<>();
    private @Nullable String lastTopic;
    private @Nullable StagingArea lastArea;
    private Phase phase = Phase.ACTIVE;

    JoinedCalls(LockedTopics lockedTopics, GrantScopes holders, BackendTransaction store) {
        this.holders = holders;
        this.lockedTopics = lockedTopics;
        this.locks = lockedTopics.newHolder();
        this.store = store;
    }

    boolean belongsToServiceOf(RecipeMap<?> map) {
        return map.lockedTopics() == lockedTopics;
    }

    /** Applies the function to a copy of the map that works inside the transaction. */
    <V, R> R call(RecipeMap<V> map, Access access, Function<RecipeMap<V>, R> call) {
        return call(map, access, null, call);
    }

    /**
     * Applies the function to a copy of an event store's map that reads from its staging area. Without an area, this is an
     * ordinary {@link #call}. A read uses the area only for a stream that the transaction has locked.
     */
    <V, R> R callOnStream(
            RecipeMap<V> map, String stream, Access access, BiFunction<RecipeMap<V>, @Nullable StagingArea, R> call) {
        requireActive();
        String topic = map.topic().name();
        Lock lock = Lock.stream(topic, stream);
        StagingArea area = access == Access.WRITE || locks.holds(lock)
                ? store.staging(topic).orElse(null)
                : null;
        if (area != null) {
            List.of(Lock.head(topic), lock).forEach(locks::requireAvailable);
            List.of(Lock.anyStream(topic), lock).forEach(locks::add);
            lastArea = area;
        }
        return call(map, access, area, joined -> call.apply(joined, area));
    }

    private <V, R> R call(RecipeMap<V> map, Access access, @Nullable StagingArea area, Function<RecipeMap<V>, R> call) {
        requireActive();
        String topic = map.topic().name();
        if (access == Access.WRITE && !topicsInWrite.add(topic)) {
            throw new IllegalStateException("an update function or a decider of topic '" + map.givenName()
                    + "' must not write its own topic: return the new state or the events instead");
        }
        try {
            Call requests = new Call(map, access, area);
            return requests.run(() -> call.apply(map.through(requests, requests)));
        } finally {
            if (access == Access.WRITE) {
                topicsInWrite.remove(topic);
            }
        }
    }

    void lock(Collection<String> topics) {
        requireActive();
        if (!topics.isEmpty()) {
            acquiring(topics.stream().map(Lock::head).toList(), () -> {
                store.lock(topics);
                return topics;
            });
        }
    }

    void fence(String topic, String name, Version token) {
        requireActive();
        Lock fence = Lock.fence(topic, Limits.checkKey(name));
        Version newest = acquiring(List.of(fence), () -> store.raiseFence(topic, name, token));
        if (newest != null) {
            throw new StaleTokenException(
                    "fence '" + Text.printable(name) + "' of topic '" + topic + "' has seen a newer token than "
                            + TokenFormat.format(token) + ": " + TokenFormat.format(newest),
                    newest);
        }
    }

    /** Sends a request that acquires the locks, unless it would wait for another transaction of this thread. */
    private <R extends @Nullable Object> R acquiring(List<Lock> needed, Supplier<R> request) {
        needed.forEach(locks::requireAvailable);
        needed.forEach(lock -> locks.requireAvailable(Lock.anyStream(lock.topic())));
        lastTopic = needed.get(0).topic();
        R reply = request.get();
        needed.forEach(locks::add);
        return reply;
    }

    private static List<Lock> locksOf(Commit commit) {
        List<Lock> needed = new ArrayList<>(List.of(Lock.head(commit.topic())));
        for (Check check : commit.checks()) {
            if (check instanceof Check.Fence fence) {
                needed.add(Lock.fence(commit.topic(), fence.name()));
            }
        }
        return needed;
    }

    Runnable savepoint() {
        requireOwner();
        int count = locks.count();
        return () -> locks.retainFirst(count);
    }

    /** Reads the heads, which fails in an aborted transaction and reveals the commits that a savepoint has rolled back. */
    void beforeCommit() {
        requireActive();
        phase = Phase.ENDED;
        try {
            if (lastArea != null) {
                lastArea.beforeCommit();
            } else if (commitsByTopic.isEmpty() && lastTopic != null) {
                var unused = headOf(lastTopic);
            }
            commitsByTopic.forEach(
                    (topic, commits) -> commits.retainThrough(headOf(topic).link()));
        } catch (NotAppliedException e) {
            String message = "the transaction has failed and cannot commit: " + e.getMessage();
            throw e.isTransient()
                    ? NotAppliedException.transientFailure(message, e)
                    : new NotAppliedException(message, e);
        }
        phase = Phase.VERIFIED;
        holders.onUnshownWrite(); // A lock can end with the transaction, before afterCommit() has updated the views.
    }

    private Version headOf(String topic) {
        return store.read(topic, Selection.none()).head();
    }

    void afterCommit() {
        requireOwner();
        if (phase != Phase.VERIFIED) {
            throw new IllegalStateException("afterCommit() must follow a successful beforeCommit()");
        }
        List<ProvisionalCommits> committed = List.copyOf(commitsByTopic.values());
        close();
        store.afterCommit();
        committed.forEach(ProvisionalCommits::acknowledge);
    }

    void close() {
        requireOwner();
        phase = Phase.ENDED;
        locks.retainFirst(0);
        commitsByTopic.clear();
        holders.onUnshownWrite();
    }

    void requireActive() {
        requireOwner();
        if (phase != Phase.ACTIVE) {
            throw new IllegalStateException("the transaction has ended; a SyncTransaction is valid only until then");
        }
    }

    private void requireOwner() {
        if (Thread.currentThread() != owner) {
            throw new IllegalStateException("the transaction belongs to thread '" + Text.printable(owner.getName())
                    + "', and no other thread may use it");
        }
    }

    /** The requests and the clock of one call. Only the database limits the wait for a lock, so the clock omits that wait. */
    private final class Call extends BlockingBackend implements TimeSource {

        private final RecipeMap<?> map;
        private final Access access;
        private final @Nullable StagingArea area;
        private final long startedNanos;
        private final Map<String, Payload> readPayloads = new HashMap<>();
        private boolean needsLock;
        private long waitedNanos;

        Call(RecipeMap<?> map, Access access, @Nullable StagingArea area) {
            this.area = area;
            this.map = map;
            this.access = access;
            this.startedNanos = map.time().nanos();
            this.needsLock = access == Access.WRITE;
        }

        @Override
        public long nanos() {
            return map.time().nanos() - waitedNanos;
        }

        @Override
        public long epochMillis() {
            return map.time().epochMillis();
        }

        @Override
        Page readNow(String topic, Selection selection) {
            requireActive();
            if (area != null) {
                return area.read(selection);
            }
            if (needsLock) {
                long before = nanos();
                acquiring(List.of(Lock.head(topic)), () -> {
                    store.lock(topic, selection);
                    return topic;
                });
                waitedNanos = nanos() - before;
                needsLock = false;
            }
            Page page = access == Access.READ_WITHOUT_MOVING
                    ? store.readWithoutMoving(topic, selection)
                    : store.read(topic, selection);
            if (access == Access.WRITE && selection instanceof Selection.Keys) {
                page.entries().forEach(entry -> readPayloads.put(entry.key(), entry.payload()));
            }
            return page;
        }

        @Override
        CommitResult commitNow(Commit commit) {
            requireActive();
            CommitResult result = acquiring(locksOf(commit), () -> store.commit(commit));
            needsLock = false;
            ProvisionalCommits commits =
                    commitsByTopic.computeIfAbsent(commit.topic(), topic -> new ProvisionalCommits(map));
            if (result instanceof CommitResult.Committed committed) {
                commits.add(committed.outcomes(), Duration.ofNanos(map.time().nanos() - startedNanos));
            }
            commits.add(UnchangedEntries.of(commit, result, readPayloads::get));
            readPayloads.clear();
            return result;
        }
    }
}
