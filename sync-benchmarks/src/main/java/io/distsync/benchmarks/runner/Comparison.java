package io.distsync.benchmarks.runner;

import java.util.List;
import java.util.stream.Collectors;

/**
 * One workload and the contenders that run it.
 *
 * @param name the name on the command line
 * @param workload the description in the table
 * @param metric the kind of figure that each turn returns
 * @param contenders distsync, followed by its peers with the nearest peer first
 */
public record Comparison(String name, String workload, Metric metric, List<Contender> contenders) {

    /** Returns a copy with distsync and at most the given number of peers. */
    public Comparison withFirstPeers(int peers) {
        return new Comparison(
                name, workload, metric, contenders.stream().limit(1L + peers).toList());
    }

    @Override
    public String toString() {
        return "%-27s %s: %s"
                .formatted(
                        name, workload, contenders.stream().map(Contender::name).collect(Collectors.joining(", ")));
    }
}
