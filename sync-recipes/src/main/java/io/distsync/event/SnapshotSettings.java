package io.distsync.event;

import io.distsync.error.UndecodableStateException;
import io.distsync.event.internal.format.AggregateSnapshot;
import io.distsync.internal.codec.ExactFormat;
import io.distsync.internal.service.RawTopic;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot settings of one decider. It converts between states and snapshots, and performs no I/O.
 *
 * @param owner the name of the decider's aggregate type, if it has one
 */
record SnapshotSettings<S>(
        Type type, String schema, int everyEvents, @Nullable String owner) {

    /** The result of reading a snapshot with these settings. */
    sealed interface Reading<S> {}

    /** The snapshot can take the place of its events. */
    record Trusted<S>(Aggregate<S> aggregate) implements Reading<S> {}

    /** The snapshot decodes without a visible loss, but its events are the better source. */
    record Doubtful<S>(Aggregate<S> aggregate) implements Reading<S> {}

    /** The snapshot has this decider's schema, but does not fit its type. */
    record Unfit<S>(String problem) implements Reading<S> {}

    /** There is no snapshot with this decider's schema and aggregate type. */
    record Absent<S>() implements Reading<S> {}

    SnapshotSettings {
        Objects.requireNonNull(type, "type");
        ArgumentChecks.name("snapshot schema", schema);
        ArgumentChecks.atLeast("everyEvents", everyEvents, 1);
    }

    SnapshotSettings<S> ownedBy(String aggregateType) {
        return new SnapshotSettings<>(type, schema, everyEvents, aggregateType);
    }

    Reading<S> read(RawTopic topic, @Nullable AggregateSnapshot snapshot) {
        if (snapshot == null || !snapshot.schema().equals(schema) || snapshot.isForeignTo(owner)) {
            return new Absent<>();
        }
        ExactFormat<S> format = topic.exactFormat(type);
        ExactFormat.Inspection<S> decoded;
        try {
            decoded = format.inspect(snapshot.state());
        } catch (UndecodableStateException e) {
            return new Unfit<>(String.valueOf(e.getMessage()));
        }
        if (!decoded.unknown().isEmpty() || !decoded.missing().isEmpty()) {
            return new Unfit<>(
                    "it has the unknown properties " + decoded.unknown() + " and lacks " + decoded.missing());
        }
        List<String> unstored = snapshot.shape() == null ? format.unstoredFields(decoded.value()) : List.of();
        if (!unstored.isEmpty()) {
            return new Unfit<>("it lacks the fields " + unstored + ", which must be transient if they hold no state");
        }
        Aggregate<S> aggregate = new Aggregate<>(decoded.value(), snapshot.number(), snapshot.position());
        return isTrusted(snapshot, decoded.value(), format) ? new Trusted<>(aggregate) : new Doubtful<>(aggregate);
    }

    private boolean isTrusted(AggregateSnapshot snapshot, S state, ExactFormat<S> format) {
        if (snapshot.shape() != null) {
            return snapshot.shape().equals(format.shape());
        }
        // The writer of an unchecked snapshot knew only the raw class of a generic type, and raw classes are suspect.
        if (!(type instanceof Class) || format.isSuspect()) {
            return false;
        }
        try {
            return Arrays.equals(format.encode(state), snapshot.state()); // Other bytes suggest another class.
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /**
     * Returns a snapshot that this decider trusts.
     *
     * @throws IllegalArgumentException if the snapshot would not decode to the state
     */
    AggregateSnapshot take(RawTopic topic, Aggregate<S> aggregate) {
        ExactFormat<S> format = topic.exactFormat(type);
        AggregateSnapshot snapshot = new AggregateSnapshot(
                schema,
                aggregate.version(),
                aggregate.position(),
                format.encode(aggregate.state()),
                format.shape(),
                owner);
        String clearText = format.clearText(aggregate.state());
        if (clearText != null) {
            throw new IllegalArgumentException("a snapshot of " + type.getTypeName() + " is not stored: " + clearText);
        }
        if (read(topic, snapshot) instanceof Unfit<S> unfit) {
            throw new IllegalArgumentException(
                    "a snapshot of " + type.getTypeName() + " cannot be read back: " + unfit.problem());
        }
        return snapshot;
    }
}
