package io.distsync.benchmarks.fleet;

import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Contender;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;

/**
 * Creates the comparisons of one mode.
 *
 * @param key the first word of their names
 * @param title the name in the table
 * @param nodes replaces the number of nodes of each comparison
 * @param delay the time that is added to each round trip
 */
public record Mode(String key, String title, OptionalInt nodes, Duration delay) {

    /** Returns a comparison of distsync and one peer. Each function starts its contender's servers. */
    public <T> Comparison compare(
            Workload<T> workload,
            int defaultNodes,
            Function<Fleet, T> distsync,
            String peerName,
            Function<Fleet, T> peer) {
        int size = nodes.orElse(defaultNodes);
        return new Comparison(
                key + "-" + workload.name(),
                "%s, %s, %d %s".formatted(workload.title(), title, size, size == 1 ? "node" : "nodes"),
                workload.metric(),
                List.of(contender("distsync", workload, size, distsync), contender(peerName, workload, size, peer)));
    }

    private <T> Contender contender(String name, Workload<T> workload, int size, Function<Fleet, T> start) {
        return new Contender(name, fixture -> {
            Fleet fleet = fixture.own(new Fleet(fixture, size, delay));
            return fleet.meter().measure(workload.setUp().apply(fleet, start.apply(fleet)));
        });
    }
}
