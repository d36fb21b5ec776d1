package io.distsync.benchmarks.fleet;

import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Contender;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Creates the comparisons of one mode.
 *
 * @param key the first word of their names
 * @param title the name in the table
 * @param nodes replaces the number of nodes of each comparison
 * @param delay the time that is added to each round trip
 */
public record Mode(String key, String title, OptionalInt nodes, Duration delay) {

    /** An alternative to distsync, and the function that starts its servers. */
    public record Peer<T>(String name, Function<Fleet, T> start) {}

    /** Returns a comparison of distsync and one peer. Each function starts its contender's servers. */
    public <T> Comparison compare(
            Workload<T> workload,
            int defaultNodes,
            Function<Fleet, T> distsync,
            String peerName,
            Function<Fleet, T> peer) {
        return compare(workload, defaultNodes, distsync, List.of(new Peer<>(peerName, peer)));
    }

    /** Returns a comparison of distsync and several peers. */
    public <T> Comparison compare(
            Workload<T> workload, int defaultNodes, Function<Fleet, T> distsync, List<Peer<T>> peers) {
        int size = nodes.orElse(defaultNodes);
        return new Comparison(
                key + "-" + workload.name(),
                "%s, %s, %d %s".formatted(workload.title(), title, size, size == 1 ? "node" : "nodes"),
                workload.metric(),
                Stream.concat(
                                Stream.of(contender("distsync", workload, size, distsync)),
                                peers.stream().map(peer -> contender(peer.name(), workload, size, peer.start())))
                        .toList());
    }

    private <T> Contender contender(String name, Workload<T> workload, int size, Function<Fleet, T> start) {
        return new Contender(name, fixture -> {
            Fleet fleet = fixture.own(new Fleet(fixture, size, delay));
            return fleet.meter().measure(workload.setUp().apply(fleet, start.apply(fleet)));
        });
    }
}
