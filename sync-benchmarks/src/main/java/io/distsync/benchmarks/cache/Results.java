package io.distsync.benchmarks.cache;

import io.distsync.benchmarks.Spread;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Collects one value per round for each contender. Ratios compare the values of the same round. */
final class Results {

    private final String unit;
    private final Map<String, List<Double>> rounds = new LinkedHashMap<>();

    Results(String unit) {
        this.unit = unit;
    }

    /** Adds a value. The first contender is the baseline. */
    void add(String contender, double value) {
        rounds.computeIfAbsent(contender, name -> new ArrayList<>()).add(value);
    }

    void print() {
        List<Double> baseline = rounds.values().iterator().next();
        System.out.printf("%n| | %s | ratio |%n|---|---|---|%n", unit);
        rounds.forEach((name, values) -> {
            List<Double> ratios = IntStream.range(0, values.size())
                    .mapToObj(i -> values.get(i) / baseline.get(i))
                    .toList();
            System.out.printf("| %s | %s | %s |%n", name, Spread.of(values), Spread.of(ratios));
        });
    }
}
