package io.distsync.internal.write;

import io.distsync.backend.Commit;
import io.distsync.backend.Page;
import io.distsync.backend.Turns;
import io.distsync.internal.context.Dispatcher;
import io.distsync.internal.context.ServiceContext;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** One place of this node in the store's {@link Turns}, with the writes that wait for it. */
final class Turn<T> {

    /* Threads. The combiner starts and uses the turn. Replies and timers repeat the request. Any thread may leave. */

    /** A node gives way after this time, even if it keeps losing to writers that take no turns. */
    private static final Duration MAX_LENGTH = Duration.ofSeconds(2);

    private static final Duration RENEW_AFTER = Duration.ofMillis(100);

    private final ServiceContext context;
    private final Turns store;
    private final Turns.Place place;
    private final Set<String> keys;
    private final Queue<WriteOperation<T, ?>> writes;
    private final CompletableFuture<Optional<Page>> started = new CompletableFuture<>();

    private volatile long requestedNanos;
    private volatile long startedNanos;
    private volatile boolean ended;

    /** Ends a kept turn unless a further write uses it. */
    private Scheduler.@Nullable Cancellable pause;

    Turn(ServiceContext context, Turns store, Turns.Place place, List<WriteOperation<T, ?>> writes) {
        this.context = context;
        this.store = store;
        this.place = place;
        this.keys = Set.copyOf(place.keys());
        this.writes = new ConcurrentLinkedQueue<>(writes);
    }

    Set<String> keys() {
        return keys;
    }

    Queue<WriteOperation<T, ?>> writes() {
        return writes;
    }

    /** Returns the entries that came with the turn, if the store has granted it. */
    Optional<Page> entries() {
        return started.getNow(Optional.empty());
    }

    boolean hasEnded() {
        return ended;
    }

    /**
     * Requests the turn until it starts. The future also completes if the store fails or stays silent. The writes then proceed
     * without a turn, and their commit reveals what is wrong.
     */
    CompletableFuture<?> await() {
        Scheduler.Cancellable silence = context.timer().schedule(() -> start(Optional.empty()), Turns.PLACE_LIFETIME);
        var unused = request().whenComplete((entries, failure) -> {
            silence.cancel();
            if (failure != null) {
                start(Optional.empty());
            } else if (entries.isPresent()) {
                start(entries);
            } else if (!isNeeded()) {
                leave();
            } else if (!started.isDone()) {
                var unusedAgain = await();
            }
        });
        return started;
    }

    private CompletionStage<Optional<Page>> request() {
        requestedNanos = context.time().nanos();
        return CompletableFuture.completedFuture(place)
                .thenCompose(store::request)
                .whenComplete((entries, failure) -> {
                    if (ended) {
                        store.leave(place); // The request may have arrived after the end, and created the place again.
                    }
                });
    }

    private void start(Optional<Page> entries) {
        startedNanos = context.time().nanos();
        started.complete(entries);
    }

    /** Keeps the turn for another commit, or ends it if its time is over. */
    void afterConflict() {
        long now = context.time().nanos();
        if (now - requestedNanos > Turns.PLACE_LIFETIME.toNanos() || now - startedNanos > MAX_LENGTH.toNanos()) {
            leave();
        } else if (now - requestedNanos > RENEW_AFTER.toNanos()) {
            var unused = request();
        }
    }

    /** Ends the turn if the commit has used it up. The store has then removed the place, unless it had never granted the turn. */
    void afterCommit(Commit commit) {
        if (Collections.disjoint(keys, commit.keys())) {
            return;
        }
        if (entries().isEmpty()) {
            leave();
        } else if (commit.request().sender() == place.id().sender()) {
            ended = true;
        } else {
            pause = context.timer().schedule(this::leave, TimeSlice.MAX_PAUSE);
        }
    }

    void use() {
        if (pause != null) {
            pause.cancel();
            pause = null;
        }
    }

    boolean isNeeded() {
        return !ended && (pause != null || !writes.stream().allMatch(Operation::isDone));
    }

    void leave() {
        if (!ended) {
            ended = true;
            start(Optional.empty());
            Dispatcher.guard(() -> store.leave(place));
        }
    }
}
