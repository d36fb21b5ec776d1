package io.distsync.simulation;

import io.distsync.SyncMap;
import io.distsync.simulation.SimulatedFeed.Counts;

/** Each node has a handle on one entry, and opens a replica during each write of it. The load can overtake both the reply and the feed. */
final class OpeningWorkload extends TopicWorkload {

    private static final String KEY = "entry";
    private static final int MAX_PAUSE_MILLIS = 1_000;

    OpeningWorkload(Simulation world) {
        super(world, "opening");
    }

    @Override
    public void start(SimulatedNode node) {
        observe(node, () -> new HandleObserver(this, node, KEY));
        writeAndOpen(node, node.service.map(topic));
    }

    private void writeAndOpen(SimulatedNode node, SyncMap<Value> map) {
        NodeViews views = viewsOf(node);
        ReplicaObserver replica = new ReplicaObserver(this, node, map);
        views.add(replica);
        var unused = ledger.write(
                node,
                KEY,
                number -> map.putAsync(KEY, new Value(number, 0, "")).thenApply(written -> {
                    if (written.version().equals(replica.position())) {
                        world.reach(Situation.LOAD_AHEAD_OF_OWN_RESULT);
                    }
                    return written;
                }));
        closeLater(node, map, replica);
    }

    private void closeLater(SimulatedNode node, SyncMap<Value> map, ReplicaObserver replica) {
        node.process.after(world.between(1, MAX_PAUSE_MILLIS), () -> {
            if (isHealthy()) { // The replica stays open for the final checks.
                var unused = ledger.write(node, KEY, number -> map.putAsync(KEY, new Value(number, 0, "")));
            } else if (!viewsOf(node).tryClose(replica)) {
                closeLater(node, map, replica);
            } else {
                writeAndOpen(node, map);
            }
        });
    }

    /** The two first loads of a node can return different heads, and the view with the older one then reads the log for itself. */
    @Override
    void checkReads(SimulatedNode node, Counts counts, int changes) {
        int limit = counts.opened() > 0 ? 2 * changes : changes;
        check(counts.logChanges() <= limit, node, "F32: the node reads more than %d changes: %s", limit, counts);
    }
}
