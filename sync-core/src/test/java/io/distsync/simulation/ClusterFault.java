package io.distsync.simulation;

/** The faults of processes, clocks, the network and the store. */
public enum ClusterFault implements Fault {
    KILL,
    PAUSE,
    ROLLING_RESTART,

    /** The clock of one node is 5 seconds apart from the others. */
    SKEW,
    YEAR_AHEAD,
    DISCONNECT,

    /** A third of the lost requests arrive after their sender has given up. */
    LOST_REQUESTS,
    LOST_REPLIES,
    SLOW_REPLIES,
    LAGGING_FEED,

    /** The feed loses, repeats and reorders commits. */
    UNRELIABLE_FEED,
    STORE_RESTART,

    /** The store fails over to a replica that lacks the last commits. */
    LOST_COMMITS;

    public static final long YEAR_MILLIS = 365 * 86_400_000L;

    /** Returns whether the fault has no effect until the node sends or receives a message. */
    public boolean needsMessage() {
        return switch (this) {
            case LOST_REQUESTS, LOST_REPLIES, SLOW_REPLIES, LAGGING_FEED, UNRELIABLE_FEED -> true;
            default -> false;
        };
    }

    @Override
    public void strike(Simulation world, SimulatedNode node, long millis) {
        world.log.note("", node.name, "suffers %s for %d ms", this, millis);
        switch (this) {
            case KILL -> world.replace(node, millis, node.application);
            case PAUSE -> node.process.pause(millis);
            case ROLLING_RESTART -> restartAll(world, node);
            case SKEW -> skew(world, node);
            case YEAR_AHEAD -> jumpAhead(world, node, millis);
            case DISCONNECT -> node.link.disconnect(millis);
            case LOST_REQUESTS, LOST_REPLIES, SLOW_REPLIES -> node.link.suffer(this, millis);
            case LAGGING_FEED, UNRELIABLE_FEED -> world.nodes.forEach(each -> each.link.suffer(this, millis));
            case STORE_RESTART -> world.store.restart(millis / 2);
            case LOST_COMMITS -> failOver(world, node, millis / 4);
        }
    }

    /** The feed of one node lags meanwhile, so that node has acknowledged writes, and has received none of them. */
    private static void failOver(Simulation world, SimulatedNode node, long millis) {
        long lagMillis = world.between(1, millis);
        node.link.suffer(LAGGING_FEED, lagMillis);
        world.store.failOver(lagMillis, millis);
    }

    private static void restartAll(Simulation world, SimulatedNode first) {
        world.shutDown(first, 500, first.application);
        long delay = 0;
        for (SimulatedNode other : world.nodes) {
            if (other != first) {
                delay += 1_000;
                world.after(delay, () -> world.shutDown(world.node(other.name), 500, other.application));
            }
        }
    }

    private static void skew(Simulation world, SimulatedNode node) {
        world.nodes.forEach(each -> each.skewMillis = 0);
        node.skewMillis = world.random.nextBoolean() ? 5_000 : -5_000;
    }

    private static void jumpAhead(Simulation world, SimulatedNode node, long millis) {
        node.skewMillis = YEAR_MILLIS;
        world.after(millis, () -> world.node(node.name).skewMillis = 0);
    }
}
