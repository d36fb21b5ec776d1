package io.distsync.internal.write;

import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Turns;
import io.distsync.internal.concurrent.CombiningLock;
import io.distsync.version.Limits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides which writes of one topic wait for a {@link Turn}, and keeps them meanwhile (ADR 0048). */
final class TurnKeeper<T> {

    /*
     * Order. A blocking call is concurrent with all later calls, so it steps aside, and the pipeline continues with other keys.
     * When its turn starts, it returns to the front of the queue and brings along the calls that have joined it. An asynchronous call must
     * precede all later calls (S33), so its whole batch waits in line, with one place for all its keys.
     *
     * Cycles. A node that cannot commit must not wait for one turn while it occupies another. A batch that waits in line
     * therefore gives up the topic's other places, and the writes that a function starts in the meantime take no turns.
     *
     * Several keys. The store orders all places of a topic, so {a, b} and {b, a} cannot deadlock. A write that steps aside claims only its
     * contended keys, so that the transfers from one account share a place and a commit. If another key proves contended too, the write
     * leaves that turn and takes one place for all its keys. It never keeps one turn while it waits for another.
     *
     * Threads. Any thread may call hasPlace(), waitingCount() and close(). Only the combiner calls the other instance methods.
     */

    /** A first conflict usually shows only that the cache was outdated. */
    private static final int CONFLICTS_BEFORE_TURN = 2;

    /** The threads that run the functions of a topic with a place. Each write asks, and an empty set is cheaper than a thread-local. */
    private static final Set<Thread> OCCUPYING = ConcurrentHashMap.newKeySet();

    private final TopicClient<T> client;
    private final CommitPlanner<T> planner;
    private final CombiningLock<WriteOperation<T, ?>> lock;
    private final Consumer<WriteOperation<T, ?>> resubmit;

    /** The turns of the writes that have stepped aside, by {@link #groupOf group}. */
    private final Map<Object, Turn<T>> aside = new ConcurrentHashMap<>();

    /** The number of these turns for each key. */
    private final Map<String, Integer> keysAside = new HashMap<>();

    /** The contended keys that this node has written out of turn since its last turn. */
    private final Set<String> overtaken = new HashSet<>();

    private final TimeSlice slice = new TimeSlice();

    /** The turns that have started, and that of a batch that waits in line. */
    private volatile List<Turn<T>> held = List.of();

    /** @param resubmit queues a write again, from any thread */
    TurnKeeper(
            TopicClient<T> client,
            CommitPlanner<T> planner,
            CombiningLock<WriteOperation<T, ?>> lock,
            Consumer<WriteOperation<T, ?>> resubmit) {
        this.client = client;
        this.planner = planner;
        this.lock = lock;
        this.resubmit = resubmit;
    }

    /**
     * The operations with which an attempt continues.
     *
     * @param turn the step that the attempt must wait for, if any
     */
    record Decision<T>(
            List<WriteOperation<T, ?>> batch, @Nullable CompletableFuture<?> turn) {

        Decision {
            batch = List.copyOf(batch); // Other threads may read the batch of an attempt.
        }
    }

    /** Returns how a write that the current thread submits may wait. */
    static WriteOperation.Waiting waitingOf(WriteOperation<?, ?> write) {
        if (!OCCUPYING.isEmpty() && OCCUPYING.contains(Thread.currentThread())) {
            return WriteOperation.Waiting.NEVER;
        }
        // The additions of a batch share one place, because they run no function that could be slow.
        boolean adds = write instanceof CommitOperation && !write.retriedKeys().isEmpty();
        return write.isBlocking() && !adds ? WriteOperation.Waiting.ASIDE : WriteOperation.Waiting.IN_LINE;
    }

    /** Runs the functions of a topic with a place. */
    static <R> @Nullable R whileOccupying(Supplier<@Nullable R> functions) {
        boolean outermost = OCCUPYING.add(Thread.currentThread());
        try {
            return functions.get();
        } finally {
            if (outermost) {
                OCCUPYING.remove(Thread.currentThread());
            }
        }
    }

    // --- before a commit --------------------------------------------------------------------------------------------

    /** Adds the writes whose turn has started, and removes those that must wait. Returns {@code null} if nothing changes. */
    @Nullable
    Decision<T> admit(List<WriteOperation<T, ?>> given) {
        Turns store = client.turns();
        if (aside.isEmpty() && (store == null || !anyMustWait(store, given))) {
            return null;
        }
        given.forEach(Operation::endConfinement);
        List<WriteOperation<T, ?>> batch = withReturnedWrites(given);
        List<WriteOperation<T, ?>> admitted = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            WriteOperation<T, ?> write = batch.get(i);
            if (store == null || !mustWait(store, write)) {
                admitted.add(write);
            } else if (write.waiting() == WriteOperation.Waiting.ASIDE) {
                stepAside(store, write);
            } else if (admitted.stream().anyMatch(this::hasTurn)) {
                lock.requeue(batch.subList(i, batch.size()));
                break;
            } else {
                admitted.addAll(batch.subList(i, batch.size()));
                return waitInLine(store, admitted);
            }
        }
        return new Decision<>(admitted, null);
    }

    private boolean anyMustWait(Turns store, List<WriteOperation<T, ?>> batch) {
        for (int i = 0; i < batch.size(); i++) {
            if (mustWait(store, batch.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** The version that a conditional write expects would be outdated after a wait. It may therefore overtake a queue once. */
    private boolean mustWait(Turns store, WriteOperation<T, ?> write) {
        boolean lacksTurn = write.isConditional()
                ? (write.needsTurn() || hasOvertaken(store, write)) && !hasTurn(write)
                : lacksTurn(store, write);
        return lacksTurn && write.waiting() != WriteOperation.Waiting.NEVER && !write.isDone();
    }

    private boolean hasOvertaken(Turns store, WriteOperation<T, ?> write) {
        return !overtaken.isEmpty()
                && write.keys().stream().anyMatch(key -> overtaken.contains(key) && isContended(store, key));
    }

    /** A turn for one key lets no write overtake the queue of another. */
    private boolean lacksTurn(Turns store, WriteOperation<T, ?> write) {
        List<String> keys = write.retriedKeys();
        for (int i = 0; i < keys.size(); i++) {
            String key = keys.get(i);
            if ((isContended(store, key)
                            || (write.needsTurn() && write.claimedKeys().contains(key)))
                    && !hasTurn(key)) {
                return true;
            }
        }
        return false;
    }

    private boolean isContended(Turns store, String key) {
        return keysAside.containsKey(key)
                || store.isContended(client.format().topic().name(), key);
    }

    boolean hasTurn(WriteOperation<T, ?> write) {
        return !held.isEmpty() && write.keys().stream().anyMatch(this::hasTurn);
    }

    private boolean hasTurn(String key) {
        return held.stream().anyMatch(turn -> !turn.hasEnded() && turn.keys().contains(key));
    }

    private void stepAside(Turns store, WriteOperation<T, ?> write) {
        write.claim(write.retriedKeys().stream()
                .filter(key -> isContended(store, key))
                .toList());
        forget(List.of(write));
        if (write instanceof FunctionOperation<T, ?> function) {
            function.releaseMemory(); // The turn brings newer entries.
        }
        Turn<T> turn = aside.get(groupOf(write));
        if (turn != null) {
            turn.writes().add(write);
        } else {
            turn = newTurn(store, List.of(write), write.claimedKeys().stream());
            aside.put(groupOf(write), turn);
            turn.keys().forEach(key -> keysAside.merge(key, 1, Integer::sum));
            var unused = turn.await().thenRun(() -> resubmit.accept(write));
        }
        if (client.isAborted()) {
            close(); // The closing thread may have missed the write.
        }
    }

    /** Writes share a place if they can share a draft and claim the same keys. */
    private static Object groupOf(WriteOperation<?, ?> write) {
        return write instanceof BatchableOperation && write.sharesCommit() ? Set.copyOf(write.claimedKeys()) : write;
    }

    /** Replaces each write that has entered the queue again with its whole group. */
    private List<WriteOperation<T, ?>> withReturnedWrites(List<WriteOperation<T, ?>> batch) {
        List<WriteOperation<T, ?>> all = new ArrayList<>();
        for (WriteOperation<T, ?> write : batch) {
            Turn<T> turn = write.needsTurn() ? aside.get(groupOf(write)) : null;
            if (turn != null && turn.writes().peek() == write) {
                turn.keys()
                        .forEach(
                                key -> keysAside.computeIfPresent(key, (same, count) -> count == 1 ? null : count - 1));
                held = Stream.concat(held.stream(), Stream.of(turn)).toList();
                aside.remove(groupOf(write));
                all.addAll(turn.writes());
                begin(turn);
            } else {
                all.add(write);
            }
        }
        return all;
    }

    private Decision<T> waitInLine(Turns store, List<WriteOperation<T, ?>> given) {
        for (Turn<T> turn : aside.values()) {
            turn.writes()
                    .forEach(write ->
                            write.setWaiting(WriteOperation.Waiting.IN_LINE)); // Each loses its place only once.
            turn.leave();
        }
        List<WriteOperation<T, ?>> batch = withReturnedWrites(Batches.extend(given, lock));
        held.forEach(Turn::leave);
        Turn<T> turn = newTurn(store, batch, batch.stream().flatMap(write -> write.keys().stream()));
        held = List.of(turn);
        client.recordContention();
        return new Decision<>(batch, turn.await().thenApply(started -> turn));
    }

    /** Returns the batch that has waited in line, with the writes that have arrived in the meantime. */
    List<WriteOperation<T, ?>> afterWait(List<WriteOperation<T, ?>> batch) {
        held.forEach(this::begin);
        return List.copyOf(withReturnedWrites(Batches.extend(batch, lock)));
    }

    private Turn<T> newTurn(Turns store, List<WriteOperation<T, ?>> writes, Stream<String> wanted) {
        slice.onQueued(client.context().time().nanos());
        List<String> keys = wanted.distinct().limit(Limits.MAX_MUTATIONS).toList();
        return new Turn<>(
                client.context(),
                store,
                new Turns.Place(client.format().topic().name(), planner.nextRequestId(), keys),
                writes);
    }

    private void begin(Turn<T> turn) {
        overtaken.removeAll(turn.keys());
        turn.entries().ifPresent(page -> planner.cache().recordEarlierRead(turn.keys(), page));
    }

    /** Records that the batch is about to be drafted, and returns whether its commit keeps the turn for a further one. */
    boolean use(List<WriteOperation<T, ?>> batch) {
        if (held.size() != 1 || batch.stream().noneMatch(this::hasTurn)) {
            return false;
        }
        held.get(0).use();
        return slice.onPlanning(client.context().time().nanos());
    }

    /** Returns whether the topic has a turn or waits for one. */
    boolean hasPlace() {
        return !held.isEmpty() || !aside.isEmpty();
    }

    /** Keeps no turn for writes that have left their batch. Their callers may need the carriers of threads that wait for this turn. */
    void forget(List<? extends WriteOperation<T, ?>> absent) {
        held.forEach(turn -> turn.writes().removeAll(absent));
    }

    // --- after a commit ---------------------------------------------------------------------------------------------

    void onConflict(List<WriteOperation<T, ?>> batch, CommitResult.Conflict conflict) {
        held.stream().filter(turn -> !turn.hasEnded()).forEach(Turn::afterConflict);
        Set<String> lost = conflict.failed().stream()
                .flatMap(failed ->
                        failed.check() instanceof Check.VersionIs check ? Stream.of(check.key()) : Stream.empty())
                .collect(Collectors.toSet());
        for (WriteOperation<T, ?> write : batch) {
            if (write.conflicts() >= CONFLICTS_BEFORE_TURN && write.claimIfLost(lost)) {
                client.recordContention();
            }
        }
    }

    /** Records that other nodes have replaced the whole log within one round trip. They probably write the same keys. */
    void onOutrun(List<WriteOperation<T, ?>> batch) {
        held.stream().filter(turn -> !turn.hasEnded()).forEach(Turn::afterConflict);
        batch.stream()
                .filter(write -> !write.retriedKeys().isEmpty())
                .forEach(write -> write.claim(write.retriedKeys()));
    }

    void onCommitted(List<WriteOperation<T, ?>> batch, Commit commit, CommitResult.Committed committed) {
        for (int i = 0; i < batch.size(); i++) {
            if (batch.get(i).isConditional()) {
                recordOvertaking(committed);
                break;
            }
        }
        if (held.isEmpty()) {
            client.recordNoContention();
        } else {
            slice.onCommitted(client.context().time().nanos());
            held.forEach(turn -> turn.afterCommit(commit));
        }
    }

    private void recordOvertaking(CommitResult.Committed committed) {
        if (overtaken.size() > Limits.MAX_MUTATIONS) {
            overtaken.clear();
        }
        Turns store = client.turns();
        for (Change change : committed.outcomes()) {
            if (store != null && change != null && isContended(store, change.key()) && !hasTurn(change.key())) {
                overtaken.add(change.key());
            }
        }
    }

    /** Ends the turns of the current attempt, unless they are kept or their writes did not fit into its commit. */
    void release() {
        if (!held.isEmpty()) {
            held.stream().filter(turn -> !turn.isNeeded()).forEach(Turn::leave);
            held = held.stream().filter(turn -> !turn.hasEnded()).toList();
        }
    }

    // --- any thread -------------------------------------------------------------------------------------------------

    /** Returns an estimate of the number of writes that have stepped aside. */
    int waitingCount() {
        return aside.values().stream().mapToInt(turn -> turn.writes().size()).sum();
    }

    /** Fails the waiting writes, and gives up all places. */
    void close() {
        Stream.concat(aside.values().stream(), held.stream()).forEach(turn -> {
            turn.writes().forEach(Operation::abort);
            turn.leave();
        });
    }
}
