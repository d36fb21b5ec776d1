package io.distsync.benchmarks.page;

import io.distsync.benchmarks.runner.Contender;
import io.distsync.benchmarks.runner.Figures;
import io.distsync.benchmarks.runner.Metric;
import io.distsync.benchmarks.runner.Spread;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The comparison with other libraries. It has a row for each contender, and a column for each workload. */
record LibraryTable(Figures singleThread, Figures hotKey, Figures randomKeys, Figures listener) {

    static final String HEADER = """
            | Contender | One thread | Hot key | Random keys | Listener |
            |---|---|---|---|---|""";

    static final String CHINESE_HEADER = """
            | 方案 | 单线程 | 热点 key | 随机 key | 监听延迟 |
            |---|---|---|---|---|""";

    /** Returns the medians of all contenders. That of a peer is bold if it is better than that of distsync. */
    Stream<String> medians() {
        return rows(
                0,
                (figures, contender) ->
                        wins(figures, contender) ? "**" + figures.median(contender) + "**" : figures.median(contender));
    }

    /** Returns the speed-ups of distsync against each peer. */
    Stream<String> speedUps() {
        return rows(1, (figures, peer) -> MeasuredRow.cell(figures.speedUps(peer)));
    }

    private static boolean wins(Figures figures, int contender) {
        double own = Spread.of(figures.values().get(contender)).median();
        double distsync = Spread.of(figures.values().get(0)).median();
        return figures.comparison().metric() == Metric.RATE ? own > distsync : own < distsync;
    }

    private Stream<String> rows(int first, BiFunction<Figures, Integer, String> cell) {
        List<Contender> contenders = singleThread.comparison().contenders();
        return IntStream.range(first, contenders.size())
                .mapToObj(row -> Stream.of(singleThread, hotKey, randomKeys, listener)
                        .map(figures -> cell.apply(figures, row))
                        .collect(Collectors.joining(
                                " | ", "| " + contenders.get(row).name() + " | ", " |")));
    }
}
