package io.distsync.event;

import io.distsync.error.NotAppliedException;
import io.distsync.error.UndecodableStateException;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.event.internal.read.StoreCursor;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.value.Content;
import io.distsync.internal.value.Mutability;
import io.distsync.lease.FencingToken;
import io.distsync.version.Version;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A read model that every node keeps in its own memory. It needs no owner and serves reads without I/O. Each node
 * replays all events when it starts, so this read model prevents trimming.
 *
 * @param <S> the state. It must be immutable or thread-safe
 */
public final class MemoryReadModel<E, S> extends ReadModel<E> {

    /* Threads. Only the projection's thread writes the contents. Readers see the state through two volatile fields. */

    private static final String SHARED_STATE =
            "the supplier of the initial state returns an object that events have changed, so they would count"
                    + " twice; create a new object in each call";

    private final Supplier<S> initial;
    private final BiFunction<S, RecordedEvent<E>, S> evolve;

    /** The object that the supplier returns each time, if it is mutable, and its content before the first event. */
    private final @Nullable Constant constant;

    private final Map<Long, Contents> generations = new ConcurrentHashMap<>();
    private volatile Contents active;
    private volatile @Nullable Replay<E> replay;
    private volatile @Nullable Thread writer;

    /** The first replay by the projection of this read model. */
    private record Replay<E>(
            ProjectionDefinition<E> source, FirstLoad load, BooleanSupplier running, BooleanSupplier failed) {}

    private record Constant(Object state, Content content) {}

    private final class Contents {
        final long generation;
        final Set<Version> failedEvents = new HashSet<>();

        /** The events that have failed in a trial. */
        final Set<Version> suspects = new HashSet<>();

        volatile S state = newState();
        volatile Checkpoint checkpoint = Checkpoint.START;
        volatile @Nullable String damage;
        int restores;

        /** Whether a failed event may have changed the state. */
        boolean isInDoubt;

        Contents(long generation) {
            this.generation = generation;
        }
    }

    private MemoryReadModel(Supplier<S> initial, BiFunction<S, RecordedEvent<E>, S> evolve) {
        this.initial = Objects.requireNonNull(initial, "initial");
        this.evolve = Objects.requireNonNull(evolve, "evolve");
        this.active = new Contents(0);
        boolean isConstant = !Mutability.isImmutable(active.state) && active.state == initial.get();
        this.constant = isConstant ? new Constant(active.state, Content.of(active.state)) : null;
    }

    private S newState() {
        return Objects.requireNonNull(initial.get(), "the initial state is null");
    }

    /** Returns whether a state from the supplier already has the effects of events. */
    private boolean isUsed(S supplied) {
        return constant != null
                && supplied == constant.state()
                && (constant.content().isKnown() ? !constant.content().matches(supplied) : supplied == active.state);
    }

    /**
     * Returns a read model that folds the events into a state.
     *
     * @param initial creates a new state in each call
     * @param evolve returns the state after an event. If it throws, a mutable state is built again from the earlier events
     */
    public static <E, S> MemoryReadModel<E, S> of(Supplier<S> initial, BiFunction<S, RecordedEvent<E>, S> evolve) {
        return new MemoryReadModel<>(initial, evolve);
    }

    /**
     * Returns the state of the active generation. While the projection runs, the first call waits for the replay of the stored
     * events, within the timeout of the service.
     *
     * @throws NotAppliedException if the first replay has neither ended nor stopped at a failed event
     */
    public S state() {
        Replay<E> first = replay;
        if (first != null && writer != Thread.currentThread()) {
            try {
                first.load().awaitWhile(first.running());
            } catch (NotAppliedException e) {
                // The nodes that were running show the state before a failed event too.
                if (!first.failed().getAsBoolean()) {
                    throw e;
                }
            }
        }
        return active.state;
    }

    /**
     * Returns a future that completes when the stored events are replayed, so that no read waits. It has no timeout, and
     * fails with {@link io.distsync.error.ServiceClosedException} if the projection closes first.
     *
     * @throws IllegalStateException if no projection has this read model
     */
    public CompletableFuture<MemoryReadModel<E, S>> whenLoaded() {
        Replay<E> first = replay;
        if (first == null) {
            throw new IllegalStateException("the read model has no projection; pass it to EventStore.projection first");
        }
        return first.load().whenLoaded(this);
    }

    void attach(ProjectionDefinition<E> source, FirstLoad load, BooleanSupplier running, BooleanSupplier failed) {
        replay = new Replay<>(source, load, running, failed);
    }

    @Override
    boolean isShared() {
        return false;
    }

    @Override
    void takeOver(FencingToken token) {
        writer = Thread.currentThread();
    }

    @Override
    long activeGeneration() {
        return active.generation;
    }

    @Override
    Checkpoint open(FencingToken token, long generation) {
        return contents(generation).checkpoint;
    }

    @Override
    void apply(
            FencingToken token,
            long generation,
            List<RecordedEvent<E>> events,
            Checkpoint from,
            Checkpoint to,
            Runnable guard) {
        Contents contents = contents(generation);
        if (contents.isInDoubt) {
            restore(contents, guard);
        }
        if (contents.damage != null) {
            return;
        }
        for (RecordedEvent<E> event : events) {
            guard.run();
            applyTo(contents, event);
            contents.checkpoint = from.at(event.position());
            Objects.requireNonNull(replay).load().advance(1);
        }
        contents.checkpoint = to;
    }

    /** The state can be too large for a copy before each event. Only an event that has failed is worth a comparison. */
    private void applyTo(Contents contents, RecordedEvent<E> event) {
        S previous = contents.state;
        Content before =
                contents.failedEvents.contains(event.position()) || contents.suspects.contains(event.position())
                        ? Content.of(previous)
                        : null;
        try {
            contents.state = evolved(previous, event);
            contents.failedEvents.remove(event.position());
        } catch (Throwable e) {
            if (!Mutability.isImmutable(previous)) {
                contents.isInDoubt = before == null || !before.matches(previous);
            }
            contents.failedEvents.add(event.position());
            throw e;
        }
    }

    private S evolved(S previous, RecordedEvent<E> event) {
        return Objects.requireNonNull(evolve.apply(previous, event), "evolve returned null");
    }

    /** Replaces the state with a new one that has the events up to the checkpoint, except for those that have failed. */
    private void restore(Contents contents, Runnable guard) {
        if (isUsed(newState())) {
            contents.damage = SHARED_STATE;
        } else if (++contents.restores == 2 && constant == null) {
            // Without this trial, each further event that fails would cost a replay.
            fold(position -> true, Set.of(), guard, (event, failure) -> contents.suspects.add(event));
        }
        Version end = contents.checkpoint.position();
        S state = contents.damage != null
                ? newState()
                : fold(
                        position -> !position.isNewerThan(end),
                        contents.failedEvents,
                        guard,
                        (event, failure) -> contents.damage =
                                "a failed event may have changed the state, which cannot be built again because the earlier event at "
                                        + event + " now throws "
                                        + failure.getClass().getName() + "; let the state be immutable");
        contents.state = state;
        contents.isInDoubt = false;
    }

    /** Folds the stored events into a new state while the condition holds for their position. */
    private S fold(
            Predicate<Version> condition,
            Set<Version> omitted,
            Runnable guard,
            BiConsumer<Version, RuntimeException> onFailure) {
        S state = newState();
        ProjectionDefinition<E> source = Objects.requireNonNull(replay).source();
        StoreCursor cursor = new StoreCursor(source.events().map(), Version.ABSENT);
        while (condition.test(cursor.position()) && !cursor.isAtEnd()) {
            for (StoredEvent stored : cursor.next(StoreCursor.MAX_PAGE_EVENTS)) {
                if (condition.test(stored.position()) && !omitted.contains(stored.position())) {
                    for (RecordedEvent<E> event : decodable(source, stored)) {
                        guard.run();
                        try {
                            state = evolved(state, event);
                        } catch (RuntimeException e) {
                            onFailure.accept(event.position(), e);
                        }
                    }
                }
            }
        }
        return state;
    }

    private static <E> List<RecordedEvent<E>> decodable(ProjectionDefinition<E> source, StoredEvent event) {
        try {
            return source.events().decode(List.of(event), source.options().filter());
        } catch (UndecodableStateException skippedOrParked) {
            return List.of();
        }
    }

    @Override
    Optional<String> damage(long generation) {
        return Optional.ofNullable(generations.get(generation)).map(contents -> contents.damage);
    }

    @Override
    void activate(FencingToken token, long generation) {
        active = contents(generation);
    }

    @Override
    void deleteBefore(FencingToken token, long generation, Runnable guard) {
        generations.keySet().removeIf(each -> each < generation);
    }

    private Contents contents(long generation) {
        return generations.computeIfAbsent(generation, absent -> {
            Contents created = new Contents(generation);
            boolean followsEvents = !active.checkpoint.equals(Checkpoint.START);
            if (followsEvents && (isUsed(created.state) || (constant != null && created.state == active.state))) {
                created.damage = SHARED_STATE;
            }
            return created;
        });
    }
}
