package io.distsync.benchmarks;

import java.util.List;

/**
 * A contender in a {@link Question}.
 *
 * @param points the parameter values to measure, in ascending order
 * @param forksPerPoint whether each point starts new processes, which need the full warm-up
 */
record Competitor(String label, Family family, List<Integer> points, boolean forksPerPoint, Gauge gauge) {

    /** Measures a contender. */
    @FunctionalInterface
    interface Gauge {

        /**
         * Returns the result for one point, in the question's unit. A wrong outcome fails the run.
         *
         * @param sharedServers the servers that outlive this measurement
         */
        double measure(SharedServers sharedServers, int point, Timing timing);
    }

    Competitor {
        points = List.copyOf(points);
    }

    Competitor(String label, Family family, List<Integer> points, Gauge gauge) {
        this(label, family, points, false, gauge);
    }
}
