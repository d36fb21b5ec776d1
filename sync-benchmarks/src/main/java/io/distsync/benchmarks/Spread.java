package io.distsync.benchmarks;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;

/** The median, minimum and maximum of repeated measurements. */
public record Spread(double median, double min, double max) {

    /** Returns the spread of a non-empty list. */
    public static Spread of(List<Double> values) {
        if (values.isEmpty()) {
            throw new IllegalArgumentException("A spread needs at least one value");
        }
        double[] sorted =
                values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
        int middle = sorted.length / 2;
        double median = sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
        return new Spread(median, sorted[0], sorted[sorted.length - 1]);
    }

    /**
     * Formats values from 100 as integers, and smaller values with three significant digits and at most three decimals.
     */
    public static String format(double value) {
        if (!Double.isFinite(value)) {
            return Double.toString(value);
        }
        BigDecimal shown = Math.abs(value) >= 100
                ? BigDecimal.valueOf(Math.round(value))
                : new BigDecimal(value, new MathContext(3))
                        .setScale(Math.abs(value) >= 10 ? 1 : 3, RoundingMode.HALF_EVEN);
        return shown.signum() == 0 ? "0" : shown.stripTrailingZeros().toPlainString();
    }

    /** Returns {@code median (min … max)}. */
    @Override
    public String toString() {
        return format(median) + " (" + format(min) + " … " + format(max) + ")";
    }
}
