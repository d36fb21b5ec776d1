package io.distsync.simulation;

import io.distsync.version.Limits;
import java.util.random.RandomGenerator;

/**
 * The dimensions of one simulation. Buffers and logs are far smaller than the traffic, and the load of the map can outlast both.
 *
 * @param nodes the number of nodes at the start
 * @param latencyMillis the longest time of a message in one direction
 * @param listenerBuffer the number of changes by which a listener may lag, or 0 if it uses the budget and the log
 * @param budgetBytes the memory budget of a node
 * @param retention the number of changes in a log
 * @param entries the number of keys of the map
 * @param pageSize the number of entries or changes that one read of a subscription returns
 * @param pageMillis the time that the store needs for one page of a load
 * @param paddingBytes the size of a value that the traffic puts into the map
 * @param writePauseMillis the mean time between two writes of a node to the map
 * @param slowCallMillis the mean time of a slow listener for one call
 * @param losesCommits whether the store can lose its last commits, which suspends many guarantees
 */
public record Sizes(
        int nodes,
        int latencyMillis,
        int listenerBuffer,
        int budgetBytes,
        int retention,
        int entries,
        int pageSize,
        int pageMillis,
        int paddingBytes,
        int writePauseMillis,
        int slowCallMillis,
        boolean losesCommits) {

    /** The sizes for a test of one situation: a nearby store, and the default buffer and pages. */
    public static final Sizes ORDINARY = new Sizes(3, 4, 0, 32 << 20, Limits.MAX_MUTATIONS, 0, 256, 0, 0, 0, 0, false);

    static final int SMALLEST_BUDGET = 8 << 10;

    private static final int LARGEST_BUDGET = 32 << 20;

    /** Returns whether a node can hold all changes of a run for its listeners. */
    boolean buffersEverything() {
        return listenerBuffer == 0 && budgetBytes == LARGEST_BUDGET && paddingBytes == 0;
    }

    /**
     * The sizes that the rarest situations need follow the seed in cycles of 2, 3, 5 and 7, so that any few consecutive seeds have each
     * of them, and many seeds have each combination.
     */
    static Sizes draw(long seed, RandomGenerator random) {
        int entries = oneOf(random, 20, 200, 200, 800);
        return new Sizes(
                random.nextInt(2, 5),
                oneOf(random, 2, 5, 20),
                inTurn(seed, 0, 0, 8, 0, 64, 0, 1_024),
                inTurn(seed, LARGEST_BUDGET, SMALLEST_BUDGET, 256 << 10),
                oneOf(random, Limits.MAX_MUTATIONS, Limits.MAX_MUTATIONS, 4_096),
                entries,
                Math.max(10, entries / inTurn(seed, 1, 10, 20, 10, 20)),
                oneOf(random, 0, 30, 150, 150),
                random.nextInt(16) == 0 ? 16_384 : 0,
                oneOf(random, 30, 100, 100, 200, 300),
                oneOf(random, 1, 10, 100),
                seed % 2 != 0);
    }

    private static int inTurn(long seed, int... values) {
        return values[Math.floorMod(seed, values.length)];
    }

    private static int oneOf(RandomGenerator random, int... values) {
        return values[random.nextInt(values.length)];
    }
}
