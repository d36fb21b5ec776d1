package io.distsync.soak;

import java.util.List;
import java.util.Map;

/**
 * The result of a run.
 *
 * @param store the products and their versions
 * @param threads the number of threads of each kind in the last idle phase
 * @param levels empty if a violation has ended the run
 * @param leaks the resources that remained after all nodes were closed
 */
record Outcome(
        Plan plan,
        String store,
        EventCounts operations,
        EventCounts faults,
        EventCounts procedures,
        EventCounts observations,
        Map<String, Integer> threads,
        List<Sample> samples,
        List<Level> levels,
        List<String> leaks,
        List<String> violations) {

    boolean passed() {
        return violations.isEmpty()
                && leaks.isEmpty()
                && !levels.isEmpty()
                && (!plan.judgesLevels() || levels.stream().allMatch(Level::holds));
    }
}
