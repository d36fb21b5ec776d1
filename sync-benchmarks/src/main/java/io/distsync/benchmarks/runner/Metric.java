package io.distsync.benchmarks.runner;

/** The kind of figure that a comparison measures. */
public enum Metric {

    /** Operations per second. */
    RATE,

    /** Nanoseconds per operation. */
    TIME;

    /** Returns how many times as fast distsync is as the peer. */
    double speedUp(double distsync, double peer) {
        return this == RATE ? distsync / peer : peer / distsync;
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
