package io.distsync.benchmarks.runner;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The verified result of a comparison.
 *
 * @param comparison the measured comparison
 * @param values for each contender, its figures of the measured rounds
 * @param costs for each contender, its cost in the measured rounds; empty unless the trials measure it
 */
public record Figures(Comparison comparison, List<List<Double>> values, List<Cost> costs) {

    /** The first two lines of the Markdown table. */
    public static final String HEADER =
            "| Comparison | Workload | distsync | Peers, and the speed-up of distsync |\n|---|---|---|---|";

    /** The first two lines of the Markdown table of costs. */
    public static final String COST_HEADER = """
            | Workload | Contender | Result | Speed-up | Calls | Bytes | Connections | Failures | Slowest | Share |
            |---|---|---|---|---|---|---|---|---|---|""";

    /** Returns the comparison's row of the Markdown table. */
    public String row() {
        String own = comparison.metric().summary(values.get(0));
        String peers = IntStream.range(1, values.size()).mapToObj(this::peer).collect(Collectors.joining("<br>"));
        return "| `%s` | %s | %s | %s |".formatted(comparison.name(), comparison.workload(), own, peers);
    }

    /** Returns one row of the table of costs for each contender. */
    public String costRows() {
        return IntStream.range(0, values.size()).mapToObj(this::costRow).collect(Collectors.joining("\n"));
    }

    private String costRow(int index) {
        return "| %s | %s | %s | %s | %s |"
                .formatted(
                        index == 0 ? comparison.workload() : "",
                        comparison.contenders().get(index).name(),
                        median(index),
                        index == 0 && values.size() > 1 ? speedUp(1) : "",
                        costs.get(index).cells());
    }

    private String peer(int index) {
        return "%s %s: %s".formatted(comparison.contenders().get(index).name(), median(index), speedUp(index));
    }

    /** Formats the median of a contender with its unit. */
    public String median(int contender) {
        return comparison.metric().median(Spread.of(values.get(contender)));
    }

    /** Returns how many times as fast distsync is as a peer. */
    public Spread speedUps(int peer) {
        return speedUps(0, peer);
    }

    /** Returns how many times as fast one contender is as another. */
    public Spread speedUps(int contender, int peer) {
        return comparison.metric().speedUps(values.get(contender), values.get(peer));
    }

    private String speedUp(int peer) {
        Spread speedUp = speedUps(peer);
        return "**%s** %s".formatted(Spread.format(speedUp.median()), speedUp.range());
    }
}
