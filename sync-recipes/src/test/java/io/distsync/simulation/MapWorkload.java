package io.distsync.simulation;

import io.distsync.CommitOutcome;
import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.backend.Scope;
import io.distsync.internal.context.MethodListener.Calls;
import io.distsync.simulation.SimulatedFeed.Counts;
import io.distsync.simulation.StreamObserver.Source;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** All nodes write and remove the entries of one map, and let them expire. They keep views, listeners and streams of each kind. */
final class MapWorkload extends TopicWorkload {

    static final int MAX_TIME_TO_LIVE_MILLIS = 3_000;

    /** These keys have handles, and receive a quarter of the writes. */
    private static final List<String> HOT_KEYS = List.of(key(0), key(1), key(2), key(3));

    /** A lagging listener drops only the values that are not tiny. */
    private static final int MIN_PADDING_BYTES = 64;

    /** Exceeds the smallest retention. */
    private static final int MAX_RESUMED_CHANGES = 600;

    /** The time in which a resumed subscription reads those changes from a healthy store. */
    private static final int RESUMING_MILLIS = 5_000;

    private final Map<SimulatedNode, Long> resumedAtMillis = new HashMap<>();
    private final List<StreamObserver> streams = new ArrayList<>();
    private final Set<SimulatedNode> nodesWithoutWholeView = new HashSet<>();
    private final String padding;
    private boolean filled;

    MapWorkload(Simulation world) {
        super(world, "map");
        padding = "x".repeat(Math.max(MIN_PADDING_BYTES, world.sizes.paddingBytes()));
    }

    @Override
    public void start(SimulatedNode node) {
        SyncMap<Value> map = node.service.map(topic);
        if (!filled) {
            filled = true;
            putMany(node, map, world.sizes.entries(), LeaseOptions.none());
        }
        observe(node, () -> new HandleObserver(this, node, anyHotKey()));
        observe(node, () -> new FeedProbe(this, node, Set.copyOf(HOT_KEYS)));
        observe(node, () -> new HandleObserver(this, node, anyHotKey()));
        observe(node, () -> new StateObserver(this, node, anyHotKey()));
        observe(node, () -> anyListenerOfKeysOrLog(node, map));
        if (world.random.nextInt(5) == 0) {
            nodesWithoutWholeView.add(node);
            observe(node, () -> anyMethod(node, key(1)));
            observe(node, () -> anyMethod(node, anyHotKey()));
        } else {
            if (world.random.nextInt(8) > 0) {
                observe(node, () -> new ReplicaObserver(this, node, map));
            }
            observe(node, () -> anyMethod(node, anyPrefix()));
            observe(node, () -> anyListener(node, map));
            observe(node, () -> anyStream(node, map));
        }
        writeAtRandom(node, map);
    }

    @Override
    @Nullable
    Observer anyBriefObserver(SimulatedNode node, String key) {
        if (!HOT_KEYS.contains(key) || world.random.nextInt(1_000) >= world.sizes.writePauseMillis()) {
            return null;
        }
        SyncMap<Value> map = node.service.map(topic);
        return switch (world.random.nextInt(6)) {
            case 0 -> anyMethod(node, key);
            case 1 -> MapObserver.following(this, node, map, Scope.keys(Set.of(key)));
            case 2 -> new StreamObserver(this, node, map, new Source(key, true));
            default -> new StateObserver(this, node, key);
        };
    }

    private Observer anyMethod(SimulatedNode node, String prefix) {
        return MethodObserver.open(this, node, world.random.nextInt(4) == 0 ? Calls.COMMIT : Calls.CHANGE, prefix);
    }

    private Observer anyListener(SimulatedNode node, SyncMap<Value> map) {
        Version after = anyStart(node);
        if (!after.isAbsent()) {
            return MapObserver.resuming(this, node, map, after);
        }
        return world.random.nextBoolean()
                ? MapObserver.onReplica(this, node, map)
                : MapObserver.following(this, node, map, Scope.entries());
    }

    private Observer anyListenerOfKeysOrLog(SimulatedNode node, SyncMap<Value> map) {
        Version after = anyStart(node);
        Scope keys = Scope.keys(Set.copyOf(List.of(anyHotKey(), anyHotKey(), anyKey())));
        return after.isAbsent()
                ? MapObserver.following(this, node, map, keys)
                : new LogObserver(this, node, map, after);
    }

    /** A third of the subscriptions resume. They read the log for themselves, so none does while {@link #checkReads} counts. */
    private Version anyStart(SimulatedNode node) {
        if (isHealthy() || world.random.nextInt(3) > 0) {
            return Version.ABSENT;
        }
        resumedAtMillis.put(node, world.now());
        return journal.headAt((int) Math.max(0, journal.now() - world.between(0, MAX_RESUMED_CHANGES)));
    }

    /** Most browsers resume from one of the last streams, which may be open or closed, and on any node. */
    private Observer anyStream(SimulatedNode node, SyncMap<Value> map) {
        StreamObserver stream;
        if (streams.isEmpty() || world.random.nextInt(3) == 0) {
            boolean isEntry = world.random.nextInt(4) == 0;
            stream = new StreamObserver(this, node, map, new Source(isEntry ? anyHotKey() : anyPrefix(), isEntry));
        } else {
            int back = world.random.nextInt(Math.min(streams.size(), 2 * world.sizes.nodes()));
            stream = streams.get(streams.size() - 1 - back).resumeOn(node, map);
        }
        streams.add(stream);
        return stream;
    }

    /** The next write does not wait for this one, so the traffic continues while a call hangs. */
    private void writeAtRandom(SimulatedNode node, SyncMap<Value> map) {
        if (isStopped()) {
            return;
        }
        String key = world.random.nextInt(4) == 0 ? anyHotKey() : anyKey();
        if (world.random.nextInt(200) == 0) {
            putMany(node, map, Math.min(world.sizes.entries(), 100), anyTimeToLive());
        }
        // The calls for one key share a commit, in which each sees the writes before it.
        for (int calls = world.random.nextInt(8) == 0 ? 3 : 1; calls > 0; calls--) {
            writeOnce(node, map, key);
        }
        node.process.after(world.between(0, 2L * world.sizes.writePauseMillis()), () -> writeAtRandom(node, map));
    }

    private void writeOnce(SimulatedNode node, SyncMap<Value> map, String key) {
        switch (world.random.nextInt(16)) {
            case 0, 1, 2 -> write(node, key, number -> map.updateAsync(key, before -> before.updatedBy(number)));
            case 3, 4, 5 -> write(node, key, number -> map.putAsync(key, new Value(number, 0, padding)));
            case 6, 7, 8 ->
                write(node, key, number -> map.putAsync(key, new Value(number, 0, padding), anyTimeToLive()));
            case 9 -> write(node, key, number -> move(node, map, key, new Value(number, 0, "")));
            case 10, 11 -> compareAndSet(node, map, key);
            case 12, 13 -> ledger.compute(node, map, key, MapWorkload::compute);
            default -> ledger.remove(node, map, key);
        }
    }

    private void write(SimulatedNode node, String key, LongFunction<CompletableFuture<Versioned<Value>>> call) {
        var unused = ledger.write(node, key, call);
    }

    /** Expects an absent entry, or the version of a short while ago. */
    private void compareAndSet(SimulatedNode node, SyncMap<Value> map, String key) {
        int moment = (int) Math.max(0, journal.now() - world.between(0, 20));
        Version expected = world.random.nextBoolean() ? Version.ABSENT : journal.entryAt(key, moment);
        ledger.compareAndSet(node, key, expected, value -> map.compareAndSetAsync(key, expected, value));
    }

    /** Leaves, removes or writes the entry. The choice depends on the stored value, so a second run may choose otherwise. */
    private static Optional<Value> compute(long number, Optional<Value> stored) {
        Value before = stored.orElse(Value.INITIAL);
        return switch ((int) ((number + before.write()) % 3)) {
            case 0 -> stored;
            case 1 -> Optional.empty();
            default -> Optional.of(before.updatedBy(number));
        };
    }

    /** Writes one entry and deletes another one in the same commit. */
    private CompletableFuture<Versioned<Value>> move(SimulatedNode node, SyncMap<Value> map, String key, Value value) {
        String other = world.random.nextBoolean() ? anyHotKey() : anyKey();
        return map.commitAsync(commit -> commit.delete(other).put(key, value)).thenApply(outcome -> {
            Versioned<Value> written =
                    ((CommitOutcome.Committed<Value>) outcome).written().get(1).versioned();
            onAcknowledged(node, other, journal.momentOf(written.version()));
            return written;
        });
    }

    /** Starts the writes together, so that they share commits and expire together. */
    private void putMany(SimulatedNode node, SyncMap<Value> map, int count, LeaseOptions lease) {
        int first = world.random.nextInt(world.sizes.entries() - count + 1);
        for (int i = first; i < first + count; i++) {
            String key = key(i);
            write(node, key, number -> map.putAsync(key, new Value(number, 0, ""), lease));
        }
    }

    private LeaseOptions anyTimeToLive() {
        return LeaseOptions.ttl(Duration.ofMillis(world.between(50, MAX_TIME_TO_LIVE_MILLIS)));
    }

    private String anyKey() {
        return key(world.random.nextInt(world.sizes.entries()));
    }

    private String anyHotKey() {
        return HOT_KEYS.get(world.random.nextInt(HOT_KEYS.size()));
    }

    private String anyPrefix() {
        return world.random.nextBoolean() ? "" : key(1);
    }

    private static String key(int index) {
        return "k" + index;
    }

    /**
     * The subscriptions of a node share one feed. A load reads the log for itself if a burst exceeds the smallest budget, and so does a
     * subscription that is still resuming.
     */
    @Override
    void checkReads(SimulatedNode node, Counts counts, int changes) {
        if (nodesWithoutWholeView.contains(node)) {
            world.reach(Situation.PREFIX_WITHOUT_WHOLE_VIEW);
            check(!viewsOf(node).feed.hasLoadedEverything(), node, "F32: the node loads the whole map for a prefix");
        }
        if (resumedAtMillis.getOrDefault(node, 0L) > healthySinceMillis() - RESUMING_MILLIS) {
            return;
        }
        int readers = world.sizes.budgetBytes() == Sizes.SMALLEST_BUDGET ? Math.max(1, counts.loads()) : 1;
        check(
                counts.logChanges() <= readers * changes,
                node,
                "F32: the node reads more than %d changes require: %s",
                changes,
                counts);
    }
}
