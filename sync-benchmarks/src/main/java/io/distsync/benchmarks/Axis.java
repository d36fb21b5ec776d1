package io.distsync.benchmarks;

import java.util.ArrayList;
import java.util.List;

/**
 * A chart axis that maps values to coordinates and ends at round numbers. The axis is logarithmic for a wide range of
 * values; otherwise it is linear and starts at zero.
 */
final class Axis {

    private static final double MAX_LINEAR_RATIO = 20;
    private static final int MANY_DECADES = 3;
    private static final int MAX_LINEAR_STEPS = 5;

    private final boolean logarithmic;
    private final List<Double> ticks;
    private final double from;
    private final double to;

    private Axis(boolean logarithmic, List<Double> ticks, double from, double to) {
        this.logarithmic = logarithmic;
        this.ticks = List.copyOf(ticks);
        this.from = from;
        this.to = to;
    }

    /**
     * Returns an axis that covers the given range.
     *
     * @param min the smallest value, which must be positive
     * @param from the coordinate of the first tick, which may be greater than {@code to}
     * @param to the coordinate of the last tick
     */
    static Axis of(double min, double max, double from, double to) {
        if (min <= 0 || max < min) {
            throw new IllegalArgumentException("Invalid axis range: " + min + " to " + max);
        }
        return max / min > MAX_LINEAR_RATIO
                ? logarithmic(min, max, from, to)
                : new Axis(false, multiples(max), from, to);
    }

    /** Returns a logarithmic axis with exactly the given ticks. */
    static Axis at(List<Double> ticks, double from, double to) {
        return new Axis(true, ticks, from, to);
    }

    private static Axis logarithmic(double min, double max, double from, double to) {
        double[] marks = Math.log10(max / min) > MANY_DECADES ? new double[] {1} : new double[] {1, 2, 5};
        List<Double> round = new ArrayList<>();
        for (double power = Math.pow(10, Math.floor(Math.log10(min))); power < 10 * max; power *= 10) {
            for (double mark : marks) {
                round.add(mark * power);
            }
        }
        round.add(last(round) * 10);
        int first = (int) round.stream().filter(each -> each <= min).count() - 1;
        int last = (int) round.stream().filter(each -> each < max).count();
        return new Axis(true, round.subList(Math.max(first, 0), last + 1), from, to);
    }

    private static double last(List<Double> ticks) {
        return ticks.isEmpty() ? 0 : ticks.get(ticks.size() - 1);
    }

    private static List<Double> multiples(double max) {
        double power = Math.pow(10, Math.floor(Math.log10(max / MAX_LINEAR_STEPS)));
        double step = power;
        for (double each : new double[] {1, 2, 5, 10}) {
            step = each * power;
            if (max / step <= MAX_LINEAR_STEPS) {
                break;
            }
        }
        List<Double> ticks = new ArrayList<>(List.of(0.0));
        while (last(ticks) < max) {
            ticks.add(ticks.size() * step);
        }
        return ticks;
    }

    boolean isLogarithmic() {
        return logarithmic;
    }

    /** Returns the labelled values, including both ends of the axis. */
    List<Double> ticks() {
        return ticks;
    }

    /** Returns the coordinate of a value. */
    double coordinate(double value) {
        double low = scaled(ticks.get(0));
        double high = scaled(last(ticks));
        double part = high == low ? 0.5 : (scaled(value) - low) / (high - low);
        return from + part * (to - from);
    }

    private double scaled(double value) {
        return logarithmic ? Math.log10(value) : value;
    }
}
