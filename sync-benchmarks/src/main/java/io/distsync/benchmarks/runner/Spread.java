package io.distsync.benchmarks.runner;

import java.math.BigDecimal;
import java.math.MathContext;
import java.text.NumberFormat;
import java.util.List;
import java.util.Locale;

/** The median, minimum and maximum of repeated measurements. */
public record Spread(double median, double min, double max) {

    /** Returns the spread of a non-empty list. */
    public static Spread of(List<Double> values) {
        double[] sorted =
                values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
        int middle = sorted.length / 2;
        double median = sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
        return new Spread(median, sorted[0], sorted[sorted.length - 1]);
    }

    /** Formats a value with three significant digits. */
    public static String format(double value) {
        NumberFormat format = NumberFormat.getInstance(Locale.ROOT);
        format.setMaximumFractionDigits(6);
        return format.format(new BigDecimal(value, new MathContext(3)));
    }

    String range() {
        return "(" + format(min) + " … " + format(max) + ")";
    }
}
