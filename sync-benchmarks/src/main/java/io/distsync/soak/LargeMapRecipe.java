package io.distsync.soak;

import io.distsync.CommitBuilder;
import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection.Order;
import io.distsync.backend.Selection.Range;
import io.distsync.backend.Subscription;
import io.distsync.soak.Worker.Action;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A map that exceeds each page and the log, so that every new node loads it in parts while it changes. A write increments
 * several items, and moves one of them to the other of its two keys. The size therefore stays the same.
 */
final class LargeMapRecipe implements Recipe {

    static final int SIZE = 20_000;
    static final Topic<Item> TOPIC = Topic.of("soak:large", Item.class);

    private static final Item NEW = new Item(0, "x".repeat(220));
    private static final int ITEMS_PER_WRITE = 10;
    private static final int ITEMS_PER_FILL = 250;
    private static final int PAGE = 1_000;
    private static final String MOVED = "+";

    record Item(long count, String padding) {

        Item next() {
            return new Item(count + 1, padding);
        }

        @Override
        public String toString() {
            return "count " + count;
        }
    }

    private final RunContext context;
    private final Node node;
    private final SyncMap<Item> map;
    private final MapCopy<Item> copy;
    private final Subscription subscription;

    /** Only the thread of the checks uses this field. */
    private int checkedPages;

    LargeMapRecipe(RunContext context, Node node) {
        this.context = context;
        this.node = node;
        map = node.service().map(TOPIC);
        copy = new MapCopy<>(context, node.toString(), "the large map");
        subscription = map.follow(Scope.entries(), Version.ABSENT, copy);
    }

    /** Creates the items. The check keeps a delayed attempt from overwriting the work that follows. */
    void fill() {
        for (int first = 0; first < SIZE; first += ITEMS_PER_FILL) {
            List<String> keys = IntStream.range(first, first + ITEMS_PER_FILL)
                    .mapToObj(LargeMapRecipe::key)
                    .toList();
            context.repeat("the large map grows", () -> {
                var unused = map.commit(
                        commit -> keys.forEach(key -> commit.expectAbsent(key).put(key, NEW)));
            });
        }
    }

    static String key(int item) {
        return Integer.toString(1_000_000 + item);
    }

    private static String otherKey(String key) {
        return key.endsWith(MOVED) ? key.replace(MOVED, "") : key + MOVED;
    }

    @Override
    public List<Action> actions(Random random, DeferredCloser closer) {
        return List.of(
                new Action(6, () -> context.countIf("commit to the large map", TOPIC.name(), () -> write(random))));
    }

    private boolean write(Random random) {
        List<MapEntry<Item>> items = read(key(random.nextInt(SIZE - ITEMS_PER_WRITE)), ITEMS_PER_WRITE)
                .entries();
        boolean committed = map.commit(commit -> change(commit, items)).isCommitted();
        if (committed) {
            context.observations().add(Coverage.LARGE_WRITES);
        }
        return committed;
    }

    private static void change(CommitBuilder<Item> commit, List<MapEntry<Item>> items) {
        items.forEach(item -> commit.expect(item.key(), item.versioned().version()));
        MapEntry<Item> moved = items.get(0);
        commit.delete(moved.key()).put(otherKey(moved.key()), moved.value().next());
        items.stream()
                .skip(1)
                .forEach(item -> commit.put(item.key(), item.value().next()));
    }

    /** Compares one page in each round. Most nodes stop before the next idle phase. */
    @Override
    public void checkUnderLoad() {
        String after = key(checkedPages++ * PAGE % SIZE);
        node.eventually("reads a page of the large map", () -> {
            List<MapEntry<Item>> page = read(after, PAGE).entries();
            node.eventually(
                    "receives the items after " + after, () -> page.stream().allMatch(this::hasArrived));
            return true;
        });
    }

    private boolean hasArrived(MapEntry<Item> stored) {
        List<Versioned<Item>> held = Stream.of(stored.key(), otherKey(stored.key()))
                .map(copy.entries()::get)
                .filter(Objects::nonNull)
                .toList();
        return held.size() == 1 && held.get(0).value().count() >= stored.value().count();
    }

    @Override
    public void checkWhileIdle() {
        if (node.isFirst()) {
            node.checkCount(TOPIC.name(), this::countStoredWrites);
        }
        try (MapReplica<Item> replica = map.replica()) {
            node.eventually("has copies of the large map that equal the store", () -> {
                Map<String, Versioned<Item>> stored = readAll();
                boolean equal = stored.equals(copy.entries()) && stored.equals(replica.entries());
                if (equal) {
                    context.observations().add(Coverage.LARGE_COPIES);
                }
                return equal;
            });
        }
    }

    private long countStoredWrites() {
        Map<String, Versioned<Item>> stored = readAll();
        long sum =
                stored.values().stream().mapToLong(item -> item.value().count()).sum();
        if (stored.size() != SIZE || sum % ITEMS_PER_WRITE != 0) {
            copy.report("the store has " + stored.size() + " items with " + sum + " increments");
        }
        return sum / ITEMS_PER_WRITE;
    }

    /** Starts again if a commit with an unknown outcome arrives between two pages. */
    private Map<String, Versioned<Item>> readAll() {
        Map<String, Versioned<Item>> stored = new HashMap<>();
        Version head = read(null, 1).head();
        String after = null;
        MapPage<Item> page;
        do {
            page = read(after, PAGE);
            for (MapEntry<Item> entry : page.entries()) {
                stored.put(entry.key(), entry.versioned());
                after = entry.key();
            }
        } while (page.more());
        return page.head().equals(head) ? stored : readAll();
    }

    private MapPage<Item> read(@Nullable String after, int limit) {
        return map.read(new Range("", after, limit, Order.ASCENDING));
    }

    @Override
    public void close() {
        subscription.close();
    }
}
