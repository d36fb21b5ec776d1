package io.distsync.event;

import io.distsync.internal.service.RawTopic;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The business logic of an aggregate as two pure functions. Both may run more than once for a command. Immutable. See
 * Jérémie Chassaing, "Functional Event Sourcing Decider", 2021.
 *
 * @param <S> the state of one stream
 * @param <C> the commands
 * @param <E> the events
 */
public final class Decider<S, C, E> {

    private final Function<RawTopic, InitialStates<S>> initial;
    private final BiFunction<S, C, List<E>> decide;
    private final BiFunction<S, E, S> evolve;
    private final @Nullable SnapshotSettings<S> snapshots;
    private final @Nullable AggregateType aggregateType;

    private Decider(
            Function<RawTopic, InitialStates<S>> initial,
            BiFunction<S, C, List<E>> decide,
            BiFunction<S, E, S> evolve,
            @Nullable SnapshotSettings<S> snapshots,
            @Nullable AggregateType aggregateType) {
        this.initial = initial;
        this.decide = Objects.requireNonNull(decide, "decide");
        this.evolve = Objects.requireNonNull(evolve, "evolve");
        this.snapshots = snapshots;
        this.aggregateType = aggregateType;
    }

    /**
     * Returns a decider without snapshots.
     *
     * @param initial the state of a stream without events. Each stream starts from a copy of it
     * @param decide returns the events that a command causes, or throws to refuse the command
     * @param evolve returns the state after an event; it may change its argument in place
     */
    public static <S, C, E> Decider<S, C, E> of(
            S initial, BiFunction<S, C, List<E>> decide, BiFunction<S, E, S> evolve) {
        Objects.requireNonNull(initial, "initial");
        return new Decider<>(topic -> new InitialStates<>(initial, topic), decide, evolve, null, null);
    }

    /**
     * Returns a decider as {@link #of} does, for a mutable state that cannot be copied.
     *
     * @param initial returns a new state for each call
     */
    public static <S, C, E> Decider<S, C, E> ofSupplier(
            Supplier<S> initial, BiFunction<S, C, List<E>> decide, BiFunction<S, E, S> evolve) {
        InitialStates<S> states = new InitialStates<>(Objects.requireNonNull(initial, "initial"));
        return new Decider<>(topic -> states, decide, evolve, null, null);
    }

    /**
     * Returns a copy that owns only the given streams. Its {@link Aggregates} refuse all other streams, and ignore the
     * snapshots of other aggregate types. {@link Aggregates#saveSnapshot} requires an aggregate type.
     *
     * @param name a name such as {@code "account"}. It is stored with each snapshot, so it must never change
     * @param streams tests the name of a stream, for example for a prefix. No stream may belong to two aggregate types
     */
    public Decider<S, C, E> withAggregateType(String name, Predicate<String> streams) {
        AggregateType type = new AggregateType(name, streams);
        return new Decider<>(initial, decide, evolve, snapshots == null ? null : snapshots.ownedBy(name), type);
    }

    /**
     * Returns a copy that stores the state once the given number of events has followed the last snapshot. A state is
     * stored only if it decodes to an equal state. If the properties of its type have changed, a load replays the events.
     *
     * @param schema a name to change whenever {@code evolve} changes. Snapshots with another schema are ignored. A
     *     node replays a sample of the streams to detect a forgotten change
     */
    public Decider<S, C, E> withSnapshots(Class<S> type, String schema, int everyEvents) {
        return withGenericSnapshots(type, schema, everyEvents);
    }

    /**
     * Returns a copy {@linkplain #withSnapshots with snapshots} of a generic state, such as {@code Map<Long, Long>}. The
     * caller must ensure that {@code S} is that type.
     */
    public Decider<S, C, E> withGenericSnapshots(Type type, String schema, int everyEvents) {
        return new Decider<>(
                initial, decide, evolve, new SnapshotSettings<>(type, schema, everyEvents, typeName()), aggregateType);
    }

    /** A decider without an aggregate type accepts every stream. */
    boolean owns(String stream) {
        return aggregateType == null || aggregateType.streams().test(stream);
    }

    @Nullable
    String typeName() {
        return aggregateType == null ? null : aggregateType.name();
    }

    /** Identifies the code of {@code evolve} within this process. */
    Class<?> evolveClass() {
        return evolve.getClass();
    }

    InitialStates<S> initialStates(RawTopic topic) {
        return initial.apply(topic);
    }

    List<E> decide(S state, C command) {
        return List.copyOf(Objects.requireNonNull(decide.apply(state, command), "decide returned null"));
    }

    S evolve(S state, E event) {
        return Objects.requireNonNull(evolve.apply(state, event), "evolve returned null");
    }

    @Nullable
    SnapshotSettings<S> snapshots() {
        return snapshots;
    }
}
