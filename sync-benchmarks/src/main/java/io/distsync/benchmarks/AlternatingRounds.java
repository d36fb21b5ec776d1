package io.distsync.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Measures contenders in turn, and reverses their order in every second round. */
final class AlternatingRounds {

    private AlternatingRounds() {}

    /**
     * Returns one line per figure and contender, with the ratio to the first contender in the same round.
     *
     * @param measure returns one value for each of the figures
     */
    static <C> List<String> compare(
            int rounds, List<String> figures, List<C> contenders, Function<C, List<Double>> measure) {
        int count = contenders.size();
        double[][][] results = new double[rounds][count][];
        for (int round = 0; round < rounds; round++) {
            for (int turn = 0; turn < count; turn++) {
                int contender = round % 2 == 0 ? turn : count - 1 - turn;
                results[round][contender] = measure.apply(contenders.get(contender)).stream()
                        .mapToDouble(Double::doubleValue)
                        .toArray();
            }
        }
        List<String> lines = new ArrayList<>();
        for (int figure = 0; figure < figures.size(); figure++) {
            for (int contender = 0; contender < count; contender++) {
                lines.add(figures.get(figure) + " | " + contenders.get(contender) + " | "
                        + summarize(results, contender, figure));
            }
        }
        return lines;
    }

    private static String summarize(double[][][] results, int contender, int figure) {
        List<Double> values = new ArrayList<>();
        List<Double> ratios = new ArrayList<>();
        for (double[][] round : results) {
            values.add(round[contender][figure]);
            ratios.add(round[contender][figure] / round[0][figure]);
        }
        return Spread.of(values) + " | ratio " + Spread.of(ratios);
    }
}
