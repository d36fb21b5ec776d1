package io.distsync.event;

import io.distsync.error.NotAppliedException;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.value.Mutability;
import io.distsync.lease.FencingToken;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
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

    private final Supplier<S> initial;
    private final BiFunction<S, RecordedEvent<E>, S> evolve;
    private final Map<Long, Contents> generations = new ConcurrentHashMap<>();
    private volatile Contents active;
    private volatile @Nullable Replay replay;
    private volatile @Nullable Thread writer;

    /** The first replay by the projection of this read model. */
    private record Replay(FirstLoad load, BooleanSupplier running, BooleanSupplier failed) {}

    private final class Contents {
        final long generation;
        volatile S state = Objects.requireNonNull(initial.get(), "the initial state is null");
        volatile Checkpoint checkpoint = Checkpoint.START;

        Contents(long generation) {
            this.generation = generation;
        }
    }

    private MemoryReadModel(Supplier<S> initial, BiFunction<S, RecordedEvent<E>, S> evolve) {
        this.initial = Objects.requireNonNull(initial, "initial");
        this.evolve = Objects.requireNonNull(evolve, "evolve");
        this.active = new Contents(0);
        if (!Mutability.isImmutable(active.state) && active.state == initial.get()) {
            SharedStates.report(
                    active.state,
                    "the supplier returns a constant, so a rebuild starts from its changes. Create a new object");
        }
    }

    /**
     * Returns a read model that folds the events into a state.
     *
     * @param initial creates the state of a new generation
     * @param evolve returns the state after an event. If it throws, it must leave a mutable state unchanged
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
        Replay first = replay;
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
        Replay first = replay;
        if (first == null) {
            throw new IllegalStateException("the read model has no projection; pass it to EventStore.projection first");
        }
        return first.load().whenLoaded(this);
    }

    void attach(FirstLoad load, BooleanSupplier running, BooleanSupplier failed) {
        replay = new Replay(load, running, failed);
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
        for (RecordedEvent<E> event : events) {
            guard.run();
            contents.state = evolved(contents.state, event);
            contents.checkpoint = from.at(event.position());
            Objects.requireNonNull(replay).load().advance(1);
        }
        contents.checkpoint = to;
    }

    /** The state can be too large for a copy before each event. */
    private S evolved(S previous, RecordedEvent<E> event) {
        try {
            return Objects.requireNonNull(evolve.apply(previous, event), "evolve returned null");
        } catch (RuntimeException e) {
            if (!Mutability.isImmutable(previous)) {
                SharedStates.report(
                        previous,
                        "evolve has thrown, and any change that it has made remains. Change the state only after "
                                + "the last call that can fail, and rebuild the projection");
            }
            throw e;
        }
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
        return generations.computeIfAbsent(generation, Contents::new);
    }
}
