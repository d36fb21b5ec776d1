package io.distsync.benchmarks.runner;

import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * The verified figures of every round of a comparison, including its warm-up.
 *
 * @param contenders distsync, followed by its peers
 * @param seconds for each round, the time from the start of the first round to its own start
 * @param values for each contender, its figure in each round
 */
public record Timeline(Metric metric, List<String> contenders, List<Double> seconds, List<List<Double>> values) {

    /** Returns the rounds that start in the given span of seconds. */
    public Timeline between(double from, double to) {
        int[] rounds = IntStream.range(0, seconds.size())
                .filter(round -> seconds.get(round) >= from && seconds.get(round) < to)
                .toArray();
        UnaryOperator<List<Double>> select =
                all -> IntStream.of(rounds).mapToObj(all::get).toList();
        return new Timeline(
                metric,
                contenders,
                select.apply(seconds),
                values.stream().map(select).toList());
    }

    /** Returns the index of the peer against which distsync has the lowest speed-up. */
    public int bestPeer() {
        return IntStream.range(1, contenders.size())
                .boxed()
                .min(Comparator.comparingDouble(peer -> speedUp(peer).median()))
                .orElseThrow();
    }

    /** Returns how many times as fast distsync is as a peer. */
    public Spread speedUp(int peer) {
        return metric.speedUps(values.get(0), values.get(peer));
    }

    /** Formats the median of a contender with its unit. */
    public String median(int contender) {
        return metric.median(Spread.of(values.get(contender)));
    }
}
