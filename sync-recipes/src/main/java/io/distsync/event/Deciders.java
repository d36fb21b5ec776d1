package io.distsync.event;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The deciders that this node uses with one event store. Thread-safe. */
final class Deciders {

    /** Keeps the map small if an application registers a decider for each command. */
    private record Key(@Nullable String type, @Nullable SnapshotSettings<?> snapshots) {}

    private record CheckKey(@Nullable SnapshotSettings<?> snapshots, Class<?> evolve) {}

    private final Map<Key, Decider<?, ?, ?>> registered = new ConcurrentHashMap<>();

    private final Map<CheckKey, SnapshotCheck> checks = new ConcurrentHashMap<>();

    /** Returns the check that all instances of the decider share. */
    SnapshotCheck checkOf(Decider<?, ?, ?> decider) {
        return checks.computeIfAbsent(
                new CheckKey(decider.snapshots(), decider.evolveClass()), key -> new SnapshotCheck());
    }

    void register(Decider<?, ?, ?> decider) {
        registered.put(new Key(decider.typeName(), decider.snapshots()), decider);
    }

    /** Returns the deciders that own the stream, including those without an aggregate type. */
    List<Decider<?, ?, ?>> ownersOf(String stream) {
        return registered.values().stream().filter(each -> each.owns(stream)).toList();
    }

    /**
     * Returns the sorted names of the aggregate types that cover the stream. More than one is a configuration error.
     */
    List<String> typesOf(String stream) {
        return ownersOf(stream).stream()
                .map(Decider::typeName)
                .filter(Objects::nonNull)
                .distinct()
                .sorted()
                .toList();
    }
}
