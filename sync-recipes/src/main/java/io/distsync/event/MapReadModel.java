package io.distsync.event;

import io.distsync.CommitBuilder;
import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.TopicOwner;
import io.distsync.TopicOwner.Trait;
import io.distsync.Versioned;
import io.distsync.backend.PayloadFormat;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.event.internal.format.Binary;
import io.distsync.event.internal.format.Keys;
import io.distsync.internal.context.TopicPriority;
import io.distsync.internal.message.Text;
import io.distsync.internal.service.RawTopic;
import io.distsync.internal.value.Mutability;
import io.distsync.lease.FencingToken;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A read model in a {@link SyncMap}. One fenced commit writes the changed rows and the checkpoint. Every node can read
 * the rows, even if it does not run the projection. Thread-safe.
 *
 * @param <V> the type of a row
 */
public final class MapReadModel<E, V> extends ReadModel<E> {

    static final TopicOwner OWNER =
            TopicPriority.ORDINARY.declareOwner("readmodel:", Trait.UNTRACED, Trait.KEPT_ON_RESET);

    private static final String FENCE = "owner";
    private static final String UPGRADE_FENCE = "upgrade";
    private static final String ACTIVE = "active";
    private static final String GENERATIONS = "g";
    private static final int MAX_ROWS_PER_COMMIT = Limits.MAX_MUTATIONS - 1;

    private final String name;
    private final String fence;
    private final RawTopic topic;
    private final PayloadFormat<V> format;
    private final Function<RecordedEvent<E>, Set<String>> keys;
    private final RowUpdate<E, V> update;
    private volatile long lastActive = 1;

    /** A pure function that applies an event to one row. */
    @FunctionalInterface
    public interface RowUpdate<E, V> {

        /** Returns the new row. {@code null} stands for an absent row, both as argument and as result. */
        @Nullable
        V apply(String key, @Nullable V row, RecordedEvent<E> event);
    }

    private MapReadModel(
            SyncService service,
            String name,
            Class<V> type,
            Function<RecordedEvent<E>, Set<String>> keys,
            RowUpdate<E, V> update) {
        this.name = ArgumentChecks.name("read model name", name);
        this.keys = Objects.requireNonNull(keys, "keys");
        this.update = Objects.requireNonNull(update, "update");
        this.topic = new RawTopic(
                service, OWNER.topicName(name), TopicOptions.defaults().retention());
        this.format = topic.format(type);
        this.fence = FENCE;
    }

    private MapReadModel(MapReadModel<E, V> original, String fence) {
        this.name = original.name;
        this.keys = original.keys;
        this.update = original.update;
        this.topic = original.topic;
        this.format = original.format;
        this.fence = fence;
    }

    /**
     * Returns a read model in the topic {@code readmodel:NAME}.
     *
     * @param keys returns the keys of the rows that an event changes: up to 255 keys of 1 to 400 characters. The read
     *     model fetches the rows of many events in one round trip
     */
    public static <E, V> MapReadModel<E, V> of(
            SyncService service,
            String name,
            Class<V> type,
            Function<RecordedEvent<E>, Set<String>> keys,
            RowUpdate<E, V> update) {
        return new MapReadModel<>(service, name, type, keys, update);
    }

    /** Reads a row of the active generation from the store. */
    public Optional<V> get(String key) {
        while (true) {
            long generation = lastActive;
            String rowKey = rowKey(generation, key);
            Map<String, Versioned<byte[]>> stored = read(List.of(ACTIVE, rowKey));
            if (confirmActive(generation, stored)) {
                return Optional.ofNullable(stored.get(rowKey)).map(row -> format.decode(row.value()));
            }
        }
    }

    /**
     * Reads a page of rows of the active generation, in key order. An empty page marks the end.
     *
     * @param after the last key of the previous page, or {@code null} for the first page
     * @param limit from 1 to 1,000
     */
    public Map<String, V> list(String prefix, @Nullable String after, int limit) {
        Objects.requireNonNull(prefix, "prefix");
        while (true) {
            long generation = lastActive;
            String rows = rowPrefix(generation);
            MapPage<byte[]> page = topic.map()
                    .read(new Selection.Range(
                            rows + prefix, after == null ? null : rows + after, limit, Selection.Order.ASCENDING));
            if (confirmActive(generation, read(List.of(ACTIVE)))) {
                Map<String, V> result = new LinkedHashMap<>();
                page.entries()
                        .forEach(row -> result.put(row.key().substring(rows.length()), format.decode(row.value())));
                return Collections.unmodifiableMap(result);
            }
        }
    }

    private boolean confirmActive(long generation, Map<String, Versioned<byte[]>> stored) {
        long active = decodeActive(stored);
        lastActive = active;
        return active == generation;
    }

    private static long decodeActive(Map<String, Versioned<byte[]>> stored) {
        Versioned<byte[]> active = stored.get(ACTIVE);
        return active == null ? 0 : Binary.decode(ACTIVE, active.value(), Binary.Input::readNumber);
    }

    @Override
    boolean isShared() {
        return true;
    }

    @Override
    String identity() {
        return "map read model '" + name + "'";
    }

    @Override
    void takeOver(FencingToken token) {
        commit(token, commit -> {});
    }

    @Override
    long activeGeneration() {
        return decodeActive(read(List.of(ACTIVE)));
    }

    @Override
    Checkpoint open(FencingToken token, long generation) {
        String key = checkpointKey(generation);
        return checkpoint(key, read(List.of(key)).get(key));
    }

    @Override
    void apply(
            FencingToken token,
            long generation,
            List<RecordedEvent<E>> events,
            Checkpoint from,
            Checkpoint to,
            Runnable guard) {
        if (tryApply(token, generation, events, from, to, guard)) {
            return;
        }
        if (events.size() < 2) {
            throw new IllegalArgumentException("an event may change at most " + MAX_ROWS_PER_COMMIT + " rows and "
                    + topic.limits().maxPayloadBytes() + " bytes of read model '" + Text.quote(name) + "'");
        }
        int half = events.size() / 2;
        Checkpoint middle = from.at(events.get(half - 1).position());
        apply(token, generation, events.subList(0, half), from, middle, guard);
        apply(token, generation, events.subList(half, events.size()), middle, to, guard);
    }

    /** Returns false if the changes do not fit into one commit. */
    private boolean tryApply(
            FencingToken token,
            long generation,
            List<RecordedEvent<E>> events,
            Checkpoint from,
            Checkpoint to,
            Runnable guard) {
        Map<String, List<RecordedEvent<E>>> eventsByKey = new HashMap<>();
        for (RecordedEvent<E> event : events) {
            guard.run();
            keys.apply(event)
                    .forEach(key -> eventsByKey
                            .computeIfAbsent(key, absent -> new ArrayList<>())
                            .add(event));
        }
        if (eventsByKey.size() > MAX_ROWS_PER_COMMIT) {
            return false;
        }
        String checkpointKey = checkpointKey(generation);
        Map<String, Versioned<byte[]>> stored = read(Stream.concat(
                        Stream.of(checkpointKey), eventsByKey.keySet().stream().map(key -> rowKey(generation, key)))
                .toList());
        Versioned<byte[]> checkpoint = stored.get(checkpointKey);
        if (!checkpoint(checkpointKey, checkpoint).equals(from)) {
            throw superseded(name);
        }
        Map<String, byte[]> puts = new HashMap<>();
        puts.put(checkpointKey, Binary.encode(out -> out.writeText(to.text())));
        eventsByKey.forEach((key, changes) -> {
            String rowKey = rowKey(generation, key);
            evolve(key, stored.get(rowKey), changes, guard).ifPresent(row -> puts.put(rowKey, row));
        });
        if (puts.values().stream().mapToLong(value -> value.length).sum()
                > topic.limits().maxPayloadBytes()) {
            return false;
        }
        commit(token, commit -> {
            commit.expect(checkpointKey, checkpoint == null ? Version.ABSENT : checkpoint.version());
            puts.forEach(commit::put);
            stored.keySet().stream().filter(key -> !puts.containsKey(key)).forEach(commit::delete);
        });
        return true;
    }

    private Optional<byte[]> evolve(
            String key, @Nullable Versioned<byte[]> stored, List<RecordedEvent<E>> events, Runnable guard) {
        V row = stored == null ? null : format.decode(stored.value());
        for (RecordedEvent<E> event : events) {
            guard.run();
            row = update.apply(key, row, event);
            if (row != null && !Mutability.isImmutable(event.data()) && !Mutability.isImmutable(row)) {
                row = format.decode(
                        format.encode(row)); // The row may refer to a part of the event, which other rows receive too.
            }
        }
        if (row == null) {
            return Optional.empty();
        }
        return Optional.of(
                stored != null && format.dependsOnStored()
                        ? format.encodeUpdate(row, stored.value())
                        : format.encode(row));
    }

    @Override
    void activate(FencingToken token, long generation) {
        commit(token, commit -> putActive(commit, generation));
    }

    private static void putActive(CommitBuilder<byte[]> commit, long generation) {
        commit.put(ACTIVE, Binary.encode(out -> out.writeNumber(generation)));
    }

    @Override
    ReadModel<E> forUpgrade() {
        return new MapReadModel<>(this, UPGRADE_FENCE);
    }

    @Override
    void promote(FencingToken token, long generation) {
        commit(
                token,
                commit -> putActive(
                        commit.fence(
                                UPGRADE_FENCE, Upgrade.finalToken(generation).version()),
                        generation));
    }

    @Override
    void deleteBefore(FencingToken token, long generation, Runnable guard) {
        Selection older = new Selection.Range(
                GENERATIONS, checkpointKey(generation), MAX_ROWS_PER_COMMIT, Selection.Order.DESCENDING);
        while (true) {
            guard.run();
            List<MapEntry<byte[]>> entries = topic.map().read(older).entries();
            if (entries.isEmpty()) {
                return;
            }
            // The check protects the rows if a failover has undone the activation.
            Map<String, Versioned<byte[]>> stored = read(List.of(ACTIVE));
            if (decodeActive(stored) != generation) {
                throw superseded(name);
            }
            commit(token, commit -> {
                commit.expect(ACTIVE, Objects.requireNonNull(stored.get(ACTIVE)).version());
                entries.forEach(entry -> commit.delete(entry.key()));
            });
        }
    }

    private void commit(FencingToken token, Consumer<CommitBuilder<byte[]>> changes) {
        if (!topic.commit(commit -> changes.accept(commit.fence(fence, token.version())))
                .isCommitted()) {
            throw superseded(name);
        }
    }

    private Map<String, Versioned<byte[]>> read(List<String> storedKeys) {
        return topic.map().read(Selection.keys(storedKeys)).entries().stream()
                .collect(Collectors.toMap(MapEntry::key, MapEntry::versioned));
    }

    private static Checkpoint checkpoint(String key, @Nullable Versioned<byte[]> stored) {
        return stored == null
                ? Checkpoint.START
                : Binary.decode(key, stored.value(), in -> Checkpoint.parse(in.readText()));
    }

    private static String checkpointKey(long generation) {
        return GENERATIONS + Keys.sortable(generation);
    }

    private static String rowPrefix(long generation) {
        return checkpointKey(generation) + "/";
    }

    private static String rowKey(long generation, String key) {
        return rowPrefix(generation) + ArgumentChecks.name("row key", key);
    }
}
