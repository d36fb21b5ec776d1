package io.distsync.simulation;

import io.distsync.CommitOutcome;
import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.simulation.SimulatedFeed.Counts;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** All nodes write and remove the entries of one map, and let them expire. They keep replicas, subscriptions and entry handles. */
final class MapWorkload extends TopicWorkload {

    static final int MAX_TIME_TO_LIVE_MILLIS = 3_000;

    /** These keys have handles, and receive a quarter of the writes. */
    private static final int HOT_KEYS = 4;

    private final String padding;
    private boolean filled;

    MapWorkload(Simulation world) {
        super(world, "map");
        padding = "x".repeat(world.sizes.paddingBytes());
    }

    @Override
    public void start(SimulatedNode node) {
        SyncMap<Value> map = node.service.map(topic);
        if (!filled) {
            filled = true;
            putMany(node, map, world.sizes.entries(), LeaseOptions.none());
        }
        for (long i = world.between(1, 2); i > 0; i--) {
            observe(node, () -> MapObserver.onReplica(world, node, map, ledger));
        }
        observe(node, () -> MapObserver.following(world, node, map, ledger));
        for (int i = 0; i < 2; i++) {
            observe(node, () -> {
                String key = key(world.random.nextInt(HOT_KEYS));
                return new HandleObserver(world, node, topic.name(), ledger, key, map.syncAsync(key));
            });
        }
        writeAtRandom(node, map);
    }

    /** The next write does not wait for this one, so the traffic continues while a call hangs. */
    private void writeAtRandom(SimulatedNode node, SyncMap<Value> map) {
        if (isStopped()) {
            return;
        }
        String key = key(world.random.nextInt(world.random.nextInt(4) == 0 ? HOT_KEYS : world.sizes.entries()));
        int choice = world.random.nextInt(200);
        CompletableFuture<?> unused;
        if (choice < 60) {
            unused = write(node, key, number -> map.updateAsync(key, before -> before.updatedBy(number)));
        } else if (choice < 120) {
            unused = write(node, key, number -> map.putAsync(key, new Value(number, 0, padding)));
        } else if (choice < 170) {
            unused = write(node, key, number -> map.putAsync(key, new Value(number, 0, padding), anyTimeToLive()));
        } else if (choice < 180) {
            unused = write(node, key, number -> move(map, key, new Value(number, 0, "")));
        } else if (choice < 199) {
            unused = map.removeAsync(key);
        } else {
            putMany(node, map, Math.min(world.sizes.entries(), 100), anyTimeToLive());
        }
        node.process.after(world.between(0, 2L * world.sizes.writePauseMillis()), () -> writeAtRandom(node, map));
    }

    /** Writes one entry and deletes another one in the same commit. */
    private CompletableFuture<Versioned<Value>> move(SyncMap<Value> map, String key, Value value) {
        String other = key(world.random.nextInt(world.sizes.entries()));
        return map.commitAsync(commit -> commit.delete(other).put(key, value))
                .thenApply(outcome -> ((CommitOutcome.Committed<Value>) outcome)
                        .written()
                        .get(1)
                        .versioned());
    }

    /** Starts the writes together, so that they share commits and expire together. */
    private void putMany(SimulatedNode node, SyncMap<Value> map, int count, LeaseOptions lease) {
        int first = world.random.nextInt(world.sizes.entries() - count + 1);
        for (int i = first; i < first + count; i++) {
            String key = key(i);
            var unused = write(node, key, number -> map.putAsync(key, new Value(number, 0, ""), lease));
        }
    }

    private LeaseOptions anyTimeToLive() {
        return LeaseOptions.ttl(Duration.ofMillis(world.between(50, MAX_TIME_TO_LIVE_MILLIS)));
    }

    private static String key(int index) {
        return "k" + index;
    }

    /** The subscriptions of a node share one feed. A load reads the log for itself if a burst exceeds the smallest budget. */
    @Override
    void checkReads(SimulatedNode node, Counts counts, int changes) {
        int readers = world.sizes.budgetBytes() == Sizes.SMALLEST_BUDGET ? Math.max(1, counts.loads()) : 1;
        check(
                counts.logChanges() <= readers * changes,
                node,
                "F32: the node reads more than %d changes require: %s",
                changes,
                counts);
    }
}
