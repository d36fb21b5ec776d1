package io.distsync.benchmarks.page;

import io.distsync.benchmarks.runner.Cost;
import io.distsync.benchmarks.runner.Figures;
import io.distsync.benchmarks.runner.Spread;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The rates of a fleet on the performance page. Contender 0 is distsync. */
record FleetRow(int nodes, Figures figures) {

    static final String HEADER = """
            | Workload | Contender | Throughput | Slowest call | Round trips | Connections | Speed-up of distsync |
            |---|---|---|---|---|---|---|""";

    String name(int contender) {
        return figures.comparison().contenders().get(contender).name();
    }

    double rate(int contender) {
        return Spread.of(figures.values().get(contender)).median();
    }

    double slowestMillis(int contender) {
        return figures.costs().get(contender).slowestNanos() / 1e6;
    }

    /** Returns one line for each contender. */
    String markdown() {
        return IntStream.range(0, figures.values().size()).mapToObj(this::line).collect(Collectors.joining("\n"));
    }

    private String line(int contender) {
        Cost cost = figures.costs().get(contender);
        return "| %s | %s | %s/s | %s ms%s | %s | %d | %s |"
                .formatted(
                        contender == 0 ? figures.comparison().workload() : "",
                        name(contender),
                        Spread.format(rate(contender)),
                        MeasuredRow.round(slowestMillis(contender)),
                        cost.failures() == 0 ? "" : ", " + cost.failures() + " failed",
                        MeasuredRow.round(cost.calls() / cost.operations()),
                        cost.connections(),
                        contender == 0 ? "" : MeasuredRow.cell(figures.speedUps(contender)));
    }
}
