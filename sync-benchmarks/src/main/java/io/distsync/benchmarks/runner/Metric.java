package io.distsync.benchmarks.runner;

import java.util.List;
import java.util.stream.IntStream;

/** The kind of figure that a comparison measures. */
public enum Metric {

    /** Operations per second. */
    RATE,

    /** Nanoseconds per operation. */
    TIME;

    /** Formats all figures of a contender. */
    String summary(List<Double> figures) {
        Spread spread = Spread.of(figures);
        return median(spread) + " " + range(spread);
    }

    /**
     * Returns how many times as fast distsync is as the peer. The figures of one round share the state of the machine, so each
     * round has its own ratio.
     */
    Spread speedUps(List<Double> distsync, List<Double> peer) {
        return Spread.of(IntStream.range(0, peer.size())
                .mapToObj(round -> distsync.get(round) / peer.get(round))
                .map(ratio -> this == RATE ? ratio : 1 / ratio)
                .toList());
    }

    /** Formats the median with its unit. */
    String median(Spread spread) {
        Unit unit = unitOf(spread);
        return Spread.format(spread.median() / unit.size()) + unit.suffix();
    }

    /** Formats the minimum and the maximum in the unit of the median. */
    String range(Spread spread) {
        double size = unitOf(spread).size();
        return new Spread(spread.median() / size, spread.min() / size, spread.max() / size).range();
    }

    private Unit unitOf(Spread spread) {
        boolean millions = spread.median() >= 1e6;
        return switch (this) {
            case RATE -> millions ? new Unit(1e6, " million/s") : new Unit(1, "/s");
            case TIME -> millions ? new Unit(1e6, " ms") : new Unit(1e3, " µs");
        };
    }

    private record Unit(double size, String suffix) {}
}
