package io.distsync.simulation;

import io.distsync.backend.Commit;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.RequestId;
import io.distsync.simulation.SimulatedFeed.Counts;
import io.distsync.version.Version;
import java.util.List;
import java.util.stream.Stream;

/** A program with another type writes to a small map, and the nodes cannot decode some of its values. */
final class UndecodableWorkload extends TopicWorkload {

    static final List<String> KEYS = List.of("a1", "a2", "b1", "b2");

    private static final String TOPIC = "undecodable";
    private static final int OBSERVERS = 3;

    /** A healthy node receives a commit within this time. */
    private static final int PAUSE_MILLIS = 400;

    private long writes;

    UndecodableWorkload(Simulation world) {
        super(world, TOPIC);
        world.after(0, this::write);
    }

    /** Returns whether an error in the library's log is about one of these values. */
    static boolean causes(String error) {
        return error.startsWith("Skipped revision") && error.contains("'" + TOPIC + "'");
    }

    @Override
    public void start(SimulatedNode node) {
        for (int i = 0; i < OBSERVERS; i++) {
            observe(node, () -> new UndecodableObserver(this, node, anyKey()));
        }
    }

    private void write() {
        if (isStopped()) {
            return;
        }
        openObservers()
                .forEach(observer ->
                        ((UndecodableObserver) observer).sample(world.now() - PAUSE_MILLIS > healthySinceMillis()));
        if (world.store.isUp()) {
            List<Mutation> mutations = Stream.generate(this::anyMutation)
                    .limit(world.between(1, 3))
                    .toList();
            world.store.commit(Commit.of(TOPIC, new RequestId(1, ++writes), Version.ABSENT, List.of(), mutations));
        }
        world.after(PAUSE_MILLIS, this::write);
    }

    private Mutation anyMutation() {
        return switch (world.random.nextInt(4)) {
            case 0 -> new Mutation.Delete(anyKey());
            case 1 -> new Mutation.Put(anyKey(), Value.UNDECODABLE, LeaseRule.none());
            default -> new Mutation.Put(anyKey(), new Value(0, ++writes, "").encoded(), LeaseRule.none());
        };
    }

    private String anyKey() {
        return KEYS.get(world.random.nextInt(KEYS.size()));
    }

    @Override
    void checkReads(SimulatedNode node, Counts counts, int changes) {
        check(
                counts.loads() <= OBSERVERS * counts.opened(),
                node,
                "F59: an undecodable value causes a load: %s",
                counts);
    }
}
