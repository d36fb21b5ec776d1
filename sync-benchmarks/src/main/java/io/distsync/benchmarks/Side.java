package io.distsync.benchmarks;

import java.util.List;

/**
 * A contender in a {@link Question}.
 *
 * @param points the parameter values to measure, in ascending order
 * @param isNewEachTime whether each point starts new processes, which need the full warm-up
 */
record Side(String label, Family family, List<Integer> points, boolean isNewEachTime, Gauge gauge) {

    /** Measures a contender. */
    @FunctionalInterface
    interface Gauge {

        /**
         * Returns the result for one point, in the question's unit. A wrong outcome fails the run.
         *
         * @param lasting the servers that outlive this measurement
         */
        double measure(Lasting lasting, int point, Span span);
    }

    Side {
        points = List.copyOf(points);
    }

    Side(String label, Family family, List<Integer> points, Gauge gauge) {
        this(label, family, points, false, gauge);
    }
}
