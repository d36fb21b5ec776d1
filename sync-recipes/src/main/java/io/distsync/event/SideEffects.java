package io.distsync.event;

import io.distsync.SyncTracing;
import io.distsync.event.internal.read.Positions;
import io.distsync.lease.FencingToken;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Presents the action of an {@link EventHandler} as a read model with one generation. The checkpoint is in memory and
 * moves with each event, so a term repeats no event that has succeeded. The position in the stored report is the durable
 * checkpoint, from which the next term starts.
 */
final class SideEffects<E> extends ReadModel<E> {

    /* Threads. Only the projector uses the mutable fields. The runs of successive terms do not overlap. */

    static final long GENERATION = 1;

    /** The number of events after which the owner stores its checkpoint at the latest. */
    static final int MAX_UNSTORED_EVENTS = 100;

    private final EventHandler.Action<E> action;
    private final HandlerStart start;
    private final TimeSource time;
    private volatile @Nullable FencingToken term;
    private volatile Checkpoint checkpoint = Checkpoint.START;
    private volatile long checkpointMillis;
    private volatile @Nullable HandlerStart storedStart;

    private SideEffects(EventHandler.Action<E> action, HandlerStart start, TimeSource time) {
        this.action = action;
        this.start = start;
        this.time = time;
    }

    static <E> SideEffects<E> blocking(
            EventLog<E> events, String name, EventHandler.Action<E> action, HandlerStart start) {
        EventHandler.Action<E> traced =
                (event, token) -> inTrace(events, name, event, () -> action.handle(event, token));
        return new SideEffects<>(traced, start, events.topic().time());
    }

    static <E> SideEffects<E> async(
            EventLog<E> events,
            String name,
            EventHandler.AsyncAction<E> action,
            EventHandlerOptions options,
            HandlerStart start) {
        EventHandler.AsyncAction<E> traced = (event, token) -> {
            CompletionStage<?>[] stage = new CompletionStage<?>[1];
            inTrace(events, name, event, () -> stage[0] = action.handle(event, token));
            return stage[0];
        };
        return new SideEffects<>(
                new AwaitedAction<>(traced, options, events.topic().timer()),
                start,
                events.topic().time());
    }

    /** Runs the call of a handler in the trace of the event's append. */
    private static void inTrace(EventLog<?> events, String name, RecordedEvent<?> event, SyncTracing.Call call)
            throws Exception {
        events.topic().tracing().deliver(events.name(), name, event.metadata(), call);
    }

    /** Returns the action of a model if it is an asynchronous handler, and otherwise {@code null}. */
    static <E> @Nullable AwaitedAction<E> awaitedIn(ReadModel<E> model) {
        return model instanceof SideEffects<E> effects && effects.action instanceof AwaitedAction<E> awaited
                ? awaited
                : null;
    }

    HandlerStart start() {
        return start;
    }

    /** Starts a new term at the stored checkpoint. Within a term, the checkpoint in memory is never behind. */
    void continueAt(FencingToken token, ProjectionRecord record) {
        if (!token.equals(term)) {
            term = token;
            storedStart = record.start();
            checkpoint = Checkpoint.START.at(record.report().active().position());
            checkpointMillis = Objects.requireNonNullElse(record.checkpointMillis(), start.epochMillis());
        }
    }

    /** Returns a time at which the store still had the event at the checkpoint. */
    long checkpointMillis() {
        return checkpointMillis;
    }

    /** Returns a position that precedes all events that the store has accepted since it lost the checkpoint, but not the start. */
    Version beforeLoss(Positions positions) {
        HandlerStart limit = storedStart;
        return positions.before(
                checkpointMillis - Positions.DISORDER.toMillis(), event -> limit != null && limit.excludes(event));
    }

    @Override
    boolean isShared() {
        return true;
    }

    /** Every exception of the action counts. An outage of the event store fails the read before the next attempt instead. */
    @Override
    boolean isOutage(Throwable failure) {
        return failure instanceof OutOfMemoryError;
    }

    @Override
    void takeOver(FencingToken token) {}

    @Override
    long activeGeneration() {
        return GENERATION;
    }

    @Override
    Checkpoint open(FencingToken token, long generation) {
        return checkpoint;
    }

    @Override
    void apply(
            FencingToken token,
            long generation,
            List<RecordedEvent<E>> events,
            Checkpoint from,
            Checkpoint to,
            Runnable guard) {
        for (RecordedEvent<E> event : events) {
            guard.run();
            try {
                action.handle(event, token);
            } catch (Exception e) {
                throw SideEffects.<RuntimeException>unchecked(e);
            }
            checkpointMillis = Math.min(event.time().toEpochMilli(), time.epochMillis());
        }
        checkpoint = to;
    }

    /** Throws the exception without a wrapper, because the status names its class. The writer catches every type. */
    @SuppressWarnings("unchecked")
    private static <T extends Exception> RuntimeException unchecked(Exception failure) throws T {
        throw (T) failure;
    }

    @Override
    void activate(FencingToken token, long generation) {}

    @Override
    void deleteBefore(FencingToken token, long generation, Runnable guard) {}
}
