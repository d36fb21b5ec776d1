package io.distsync.modes;

import static io.distsync.modes.UpgradeLoad.MAP;
import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.CommitBuilder;
import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.modes.Observation.Kind;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The map that every {@link UpgradeNode} writes and listens to. It may use only the API of the previous release.
 *
 * <p>A write adds its id to {@value #ENTRIES_PER_WRITE} entries, and moves one of them to a new key. The size therefore stays
 * the same, and no later write hides the loss of an earlier one.
 */
final class UpgradeMap {

    /** The values take 35 MiB. That exceeds each page, the log, and the 32 MiB that the buffers of a node have. */
    static final int LARGE = Integer.getInteger("sync.test.map.entries", 40_000);

    static final int ENTRIES_PER_WRITE = 20;

    /** The shortest log, so that the writes overrun it while a node loads the map. */
    static final Topic<Item> TOPIC = Topic.of("items", Item.class).withRetention(Retention.changes(256));

    private static final String ITEM = "item/";
    private static final int MAX_PADDING = 900;
    private static final int MAX_TOTAL_PADDING = 36_000_000;
    private static final int PAGE = 250;

    record Item(List<String> writes, String padding) {

        Item with(String write) {
            return new Item(Stream.concat(writes.stream(), Stream.of(write)).toList(), padding);
        }
    }

    /** Stands for an entry, because the heap has no room for more copies of the values. */
    private record Digest(Version version, int hash) {

        static Digest of(Versioned<Item> entry) {
            return new Digest(entry.version(), entry.value().hashCode());
        }
    }

    private final String node;
    private final int size;
    private final Item unwritten;
    private final SyncMap<Item> map;
    private final Map<String, Digest> copy = new ConcurrentHashMap<>();

    /** The monitor guards this field, so that a pause waits for the running write. */
    private boolean writing;

    UpgradeMap(String node, SyncService service, int size) {
        this.node = node;
        this.size = size;
        unwritten = new Item(List.of(), "x".repeat(Math.min(MAX_PADDING, MAX_TOTAL_PADDING / size)));
        map = service.map(TOPIC);
    }

    /** Builds the copy from changes alone. */
    void follow() {
        map.follow(Scope.entries(), Version.ABSENT, this::apply);
    }

    private void apply(List<MapChange<Item>> changes) {
        for (MapChange<Item> change : changes) {
            if (change.versioned().present()) {
                copy.put(change.key(), Digest.of(change.versioned()));
            } else {
                copy.remove(change.key());
            }
        }
        if (changes.size() == ENTRIES_PER_WRITE + 1) {
            Kind.RECEIVED.report(MAP, copy.size(), node);
        }
    }

    void fill() {
        for (int first = 0; first < size; first += PAGE) {
            List<String> keys = IntStream.range(first, Math.min(size, first + PAGE))
                    .mapToObj(UpgradeMap::key)
                    .toList();
            var unused = map.commit(commit -> keys.forEach(key -> commit.put(key, unwritten)));
        }
    }

    private static String key(int number) {
        return ITEM + (1_000_000 + number);
    }

    synchronized void resume() {
        writing = true;
    }

    synchronized void pause() {
        writing = false;
    }

    synchronized void write(String id) {
        if (!writing) {
            return;
        }
        String after = key(ThreadLocalRandom.current().nextInt(size - ENTRIES_PER_WRITE));
        List<MapEntry<Item>> entries = read(after, ENTRIES_PER_WRITE).entries();
        try {
            boolean committed =
                    map.commit(commit -> change(commit, entries, id)).isCommitted();
            (committed ? Kind.ACKNOWLEDGED : Kind.NOT_APPLIED).report(MAP, 0, id);
        } catch (OutcomeUnknownException e) {
            Kind.UNKNOWN.report(MAP, 0, id);
        }
    }

    private static void change(CommitBuilder<Item> commit, List<MapEntry<Item>> entries, String id) {
        entries.forEach(entry -> commit.expect(entry.key(), entry.versioned().version()));
        MapEntry<Item> moved = entries.get(0);
        commit.delete(moved.key()).put(moved.key() + "+", moved.value().with(id));
        entries.stream()
                .skip(1)
                .forEach(entry -> commit.put(entry.key(), entry.value().with(id)));
    }

    /** Compares the copy with the store, and reports the stored writes. All nodes must have paused. */
    void audit() {
        awaitListener();
        Map<String, Digest> received = new HashMap<>(copy);
        Map<String, Digest> stored = new HashMap<>();
        Map<String, Integer> writes = new HashMap<>();
        forEachStored(entry -> {
            stored.put(entry.key(), Digest.of(entry.versioned()));
            entry.value().writes().forEach(id -> writes.merge(id, 1, Integer::sum));
        });
        if (stored.size() != size) {
            Kind.PROBLEM.report(MAP, stored.size(), "entries are stored instead of " + size);
        }
        Stream.concat(stored.keySet().stream(), received.keySet().stream())
                .filter(key -> key.startsWith(ITEM) && !Objects.equals(stored.get(key), received.get(key)))
                .limit(3)
                .forEach(key -> Kind.PROBLEM.report(
                        MAP, 0, key + " is " + received.get(key) + " in the copy, but stored as " + stored.get(key)));
        writes.forEach((id, entries) -> Kind.STORED.report(MAP, entries, id));
    }

    /**
     * Waits until the listener has received all writes. The first marker may arrive in a snapshot that began before the pause,
     * and the second in the middle of the snapshot that replaces it.
     */
    private void awaitListener() {
        String key = "marker/" + node;
        for (int i = 0; i < 3; i++) {
            Digest marker = Digest.of(map.put(key, unwritten));
            eventually().atMost(Jvm.PATIENCE).dontCatchUncaughtExceptions().until(() -> marker.equals(copy.get(key)));
        }
    }

    private void forEachStored(Consumer<MapEntry<Item>> action) {
        MapPage<Item> page = read(null, PAGE);
        page.entries().forEach(action);
        while (page.more()) {
            page = read(page.entries().get(page.entries().size() - 1).key(), PAGE);
            page.entries().forEach(action);
        }
    }

    private MapPage<Item> read(@Nullable String after, int limit) {
        return map.read(new Selection.Range(ITEM, after, limit, Selection.Order.ASCENDING));
    }
}
