package io.distsync.event;

import io.distsync.event.internal.format.StoredEvent;
import io.distsync.internal.message.Text;
import io.distsync.lease.FencingToken;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for an asynchronous effect on the owner's thread, so that it has the checkpoints and the retries of a blocking one. With a
 * concurrency above 1, it meanwhile starts the effects of the following events. Their outcomes count when the checkpoint reaches them.
 */
final class AwaitedAction<E> implements EventHandler.Action<E> {

    /* Threads. Only the projector uses the fields, and the runs of successive terms do not overlap. Stages release `completions`. */

    private static final Logger log = LoggerFactory.getLogger(AwaitedAction.class);

    /** Stands for an event that the filter ignores. */
    private static final CompletableFuture<?> IGNORED = CompletableFuture.completedFuture(null);

    private final EventHandler.AsyncAction<E> action;
    private final Duration limit;
    private final int concurrency;
    private final Scheduler timer;
    private final Semaphore completions = new Semaphore(0);

    /** The effects whose outcome has not been counted yet, by the position of their event. */
    private final Map<Version, Effect> started = new HashMap<>();

    private @Nullable WriterTerm<E> writerTerm;
    private Collection<List<StoredEvent>> following = List.of();

    /** @param outcome completes with the stage or at its time limit */
    private record Effect(String stream, CompletableFuture<?> stage, CompletableFuture<?> outcome) {

        static Effect completed(String stream, CompletableFuture<?> outcome) {
            return new Effect(stream, outcome, outcome);
        }

        boolean hasSucceeded() {
            return outcome.isDone() && !outcome.isCompletedExceptionally();
        }

        /** Only the projector cancels, because that runs callbacks of the application. */
        void cancel() {
            if (!stage.isDone()) {
                stage.cancel(true);
            }
            outcome.cancel(true);
        }
    }

    AwaitedAction(EventHandler.AsyncAction<E> action, EventHandlerOptions options, Scheduler timer) {
        this.action = action;
        this.limit = options.stageLimit();
        this.concurrency = options.concurrency();
        this.timer = timer;
    }

    /** Sets the live view of the events that follow the current one, each in a list of its own. */
    void lookAheadIn(Collection<List<StoredEvent>> events, WriterTerm<E> owner) {
        following = events;
        writerTerm = owner;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void handle(RecordedEvent<E> event, FencingToken token) throws Exception {
        WriterTerm<E> owner = Objects.requireNonNull(writerTerm);
        Effect known = started.get(event.position());
        if (known == null || known.outcome() == IGNORED) {
            // The retry of a parked event can meet a later event of its stream, and the successor of an erased event
            // can meet that one.
            await(() -> started.values().stream()
                    .noneMatch(other -> other.stream().equals(event.stream())
                            && !other.outcome().isDone()));
            owner.requireValid();
            started.put(event.position(), start(event, token));
        }
        Effect effect = Objects.requireNonNull(started.get(event.position()));
        TimeSource time = owner.definition().events().topic().time();
        long startNanos = time.nanos();
        try {
            await(() -> {
                // After a long wait, the following events may have been erased.
                boolean isPageFresh = time.nanos() - startNanos < Projector.POLL_INTERVAL.toNanos();
                if (isPageFresh && !effect.outcome().isCompletedExceptionally()) {
                    startFollowing(event, owner);
                }
                return effect.outcome().isDone();
            });
            effect.outcome().get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof Exception cause ? cause : e;
        } finally {
            started.remove(event.position());
            effect.cancel();
        }
    }

    /** Starts each of the next events whose stream has no earlier event that is in flight or has failed. */
    private void startFollowing(RecordedEvent<E> current, WriterTerm<E> owner) {
        Set<String> busy = new HashSet<>(Set.of(current.stream()));
        started.entrySet()
                .removeIf(each ->
                        each.getValue().outcome().isDone() && current.position().isNewerThan(each.getKey()));
        for (Effect effect : started.values()) {
            if (!effect.hasSucceeded()) {
                busy.add(effect.stream());
            }
        }
        Iterator<List<StoredEvent>> events = following.iterator();
        for (int i = 1; i < concurrency && started.size() < concurrency && events.hasNext(); i++) {
            StoredEvent next = events.next().get(0);
            if (!started.containsKey(next.position()) && busy.add(next.stream())) {
                if (owner.isEnding() || owner.control().hasChangedCommands()) {
                    return;
                }
                started.put(next.position(), start(next, owner));
            }
        }
    }

    private Effect start(StoredEvent event, WriterTerm<E> owner) {
        ProjectionDefinition<E> definition = owner.definition();
        List<RecordedEvent<E>> accepted;
        try {
            accepted = definition
                    .events()
                    .decode(List.of(event), definition.options().filter());
        } catch (RuntimeException | Error e) {
            return Effect.completed(event.stream(), CompletableFuture.failedFuture(e));
        }
        return accepted.isEmpty() ? Effect.completed(event.stream(), IGNORED) : start(accepted.get(0), owner.token());
    }

    private Effect start(RecordedEvent<E> event, FencingToken token) {
        CompletableFuture<?> stage;
        try {
            stage = Objects.requireNonNull(action.handle(event, token), "the handler returned null instead of a future")
                    .toCompletableFuture();
        } catch (Throwable e) {
            return Effect.completed(event.stream(), CompletableFuture.failedFuture(e));
        }
        CompletableFuture<?> outcome = stage.copy();
        Scheduler.Cancellable timeout = timer.schedule(
                () -> outcome.completeExceptionally(
                        new TimeoutException("the stage of the handler has not completed within " + Text.of(limit)
                                + "; if that is normal, give the handler a longer stall time")),
                limit);
        var unused = outcome.whenComplete((result, failure) -> {
            timeout.cancel();
            completions.release();
        });
        return new Effect(event.stream(), stage, outcome);
    }

    /** Tests the condition after each completion. An interrupt cancels nothing, because that would end the term, but not the work. */
    private void await(BooleanSupplier condition) {
        completions.drainPermits();
        while (!condition.getAsBoolean()) {
            try {
                completions.acquire();
            } catch (InterruptedException e) {
                log.debug("The effects of an event handler outlast the shutdown", e);
            }
            completions.drainPermits();
        }
    }

    /** Waits for all effects in flight, so that none overlaps with a call of the next owner. */
    void awaitAll() {
        await(() ->
                started.values().stream().allMatch(effect -> effect.outcome().isDone()));
    }

    /** Returns whether the effect of an event after the checkpoint has succeeded. */
    boolean hasSucceeded(StoredEvent event) {
        Effect effect = started.get(event.position());
        return effect != null && effect.hasSucceeded();
    }

    /** Ends a term. */
    void finish() {
        awaitAll();
        started.values().forEach(Effect::cancel);
        started.clear();
    }
}
