package io.distsync.benchmarks.runner;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The verified result of a comparison.
 *
 * @param comparison the measured comparison
 * @param values for each contender, its figures of the measured rounds
 */
public record Figures(Comparison comparison, List<List<Double>> values) {

    /** The first two lines of the Markdown table. */
    public static final String HEADER =
            "| Comparison | Workload | distsync | Peers, and the speed-up of distsync |\n|---|---|---|---|";

    /** Returns the comparison's row of the Markdown table. */
    public String row() {
        String own = comparison.metric().summary(values.get(0));
        String peers = IntStream.range(1, values.size()).mapToObj(this::peer).collect(Collectors.joining("<br>"));
        return "| `%s` | %s | %s | %s |".formatted(comparison.name(), comparison.workload(), own, peers);
    }

    private String peer(int index) {
        Metric metric = comparison.metric();
        List<Double> peer = values.get(index);
        Spread speedUp = metric.speedUps(values.get(0), peer);
        return "%s %s: **%s** %s"
                .formatted(
                        comparison.contenders().get(index).name(),
                        metric.median(Spread.of(peer)),
                        Spread.format(speedUp.median()),
                        speedUp.range());
    }
}
