package io.distsync.benchmarks.page;

import io.distsync.benchmarks.runner.Cost;
import io.distsync.benchmarks.runner.Figures;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Formats the comparisons of maps. Their first two contenders are distsync with a warm and a cold cache. */
final class MapTable {

    static final String HEADER = """
            | Workload | Contender | Result | Round trips | Speed-up, warm | Speed-up, cold |
            |---|---|---|---|---|---|""";

    static final int COLD = 1;
    static final int FIRST_PEER = 2;

    private MapTable() {}

    static Stream<String> rows(Figures figures) {
        return IntStream.range(0, figures.values().size()).mapToObj(row -> {
            Cost cost = figures.costs().get(row);
            return "| %s | %s | %s | %s | %s | %s |"
                    .formatted(
                            row == 0 ? figures.comparison().workload() : "",
                            figures.comparison().contenders().get(row).name(),
                            figures.median(row),
                            cost.calls() == 0 ? "" : MeasuredRow.round(cost.calls() / cost.operations()),
                            speedUp(figures, 0, row),
                            speedUp(figures, COLD, row));
        });
    }

    /** On the performance page, only a peer's better figure is bold. */
    static String speedUp(Figures figures, int contender, int peer) {
        return peer < FIRST_PEER
                ? ""
                : MeasuredRow.cell(figures.speedUps(contender, peer)).replace("*", "");
    }
}
