package io.distsync.soak;

import java.util.List;
import java.util.Map;

/**
 * The result of a run.
 *
 * @param closed the resources that remained after all nodes were closed
 * @param wrong the violations, excluding exceeded bounds
 */
record Outcome(
        Plan plan,
        String store,
        Tally operations,
        Tally faults,
        Tally told,
        Map<String, Integer> threads,
        List<Reading> readings,
        List<Bound> bounds,
        List<String> closed,
        List<String> wrong) {

    boolean isGood() {
        return wrong.isEmpty()
                && closed.isEmpty()
                && !bounds.isEmpty()
                && bounds.stream().allMatch(Bound::holds);
    }
}
