package io.distsync.benchmarks.page;

import io.distsync.benchmarks.runner.Figures;
import io.distsync.benchmarks.runner.Metric;
import io.distsync.benchmarks.runner.Spread;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The comparison with other libraries. It has a row for each contender, and a column for each workload. */
record LibraryTable(Figures singleThread, Figures hotKey, Figures randomKeys, Figures listener) {

    static final String HEADER = """
            | Contender | One thread | Hot key | Random keys | Listener |
            |---|---|---|---|---|""";

    static final String SPEED_UP_HEADER = """
            | Contender | One thread | Hot key | Random keys | Listener | Random keys, cold |
            |---|---|---|---|---|---|""";

    /** Returns the medians of all contenders. After the first two rows, one is bold if it is better than that of distsync with a warm cache. */
    Stream<String> medians() {
        return contendersFrom(0)
                .map(contender -> row(
                        nameOf(contender),
                        figures -> contender >= MapTable.FIRST_PEER && speed(figures, contender) > speed(figures, 0)
                                ? "**" + figures.median(contender) + "**"
                                : figures.median(contender)));
    }

    /** Returns the speed-ups of distsync against each peer. */
    Stream<String> speedUps() {
        return contendersFrom(MapTable.FIRST_PEER)
                .map(peer -> row(nameOf(peer), figures -> MapTable.speedUp(figures, 0, peer)) + " "
                        + MapTable.speedUp(randomKeys, MapTable.COLD, peer) + " |");
    }

    static double speed(Figures figures, int contender) {
        double median = Spread.of(figures.values().get(contender)).median();
        return figures.comparison().metric() == Metric.RATE ? median : 1 / median;
    }

    private Stream<Integer> contendersFrom(int first) {
        return IntStream.range(first, singleThread.values().size()).boxed();
    }

    private String nameOf(int contender) {
        return singleThread.comparison().contenders().get(contender).name();
    }

    private String row(String name, Function<Figures, String> cell) {
        return Stream.of(singleThread, hotKey, randomKeys, listener)
                .map(cell)
                .collect(Collectors.joining(" | ", "| " + name + " | ", " |"));
    }
}
