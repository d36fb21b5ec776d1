package io.distsync.soak;

import java.util.List;
import java.util.Map;

/**
 * The result of a run.
 *
 * @param leaks the resources that remained after all nodes were closed
 * @param violations the violations, excluding exceeded bounds
 */
record Outcome(
        Plan plan,
        String store,
        EventCounts operations,
        EventCounts faults,
        EventCounts observations,
        Map<String, Integer> threads,
        List<Sample> samples,
        List<Bound> bounds,
        List<String> leaks,
        List<String> violations) {

    boolean passed() {
        return violations.isEmpty()
                && leaks.isEmpty()
                && !bounds.isEmpty()
                && bounds.stream().allMatch(Bound::holds);
    }
}
