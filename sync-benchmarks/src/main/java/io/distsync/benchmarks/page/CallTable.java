package io.distsync.benchmarks.page;

import io.distsync.benchmarks.runner.Figures;

/** Formats the comparisons of single calls with Redisson, which is their only peer. */
final class CallTable {

    static final String HEADER = """
            | Call | distsync | Redisson | Speed-up of distsync |
            |---|---|---|---|""";

    private CallTable() {}

    static String row(Figures figures) {
        return "| %s | %s | %s | %s |"
                .formatted(
                        figures.comparison().workload().replaceFirst(", .*", ""),
                        figures.median(0),
                        figures.median(1),
                        MeasuredRow.cell(figures.speedUps(1)).replace("*", ""));
    }
}
