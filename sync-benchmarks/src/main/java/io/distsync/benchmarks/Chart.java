package io.distsync.benchmarks;

import io.distsync.benchmarks.SvgCanvas.Anchor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** Draws charts of medians, with error bars from minimum to maximum. */
final class Chart {

    private static final int WIDTH = 880;
    private static final int TOP = 66;
    private static final int BOTTOM = 400;
    private static final int ROW = 26;

    /** The data of one line or row, keyed by the value of the varied parameter. */
    record Series(String label, Family family, NavigableMap<Integer, Spread> values) {}

    private Chart() {}

    /**
     * Draws one row per series, with the best result first.
     *
     * @param subtitle describes the values and the method
     * @param best sorts better results first
     */
    static String rows(String title, String subtitle, Unit unit, Comparator<Spread> best, List<Series> series) {
        int left = 300;
        int right = WIDTH - 90;
        List<Series> sorted = series.stream()
                .sorted(Comparator.comparing(each -> each.values().firstEntry().getValue(), best))
                .toList();
        int bottom = TOP + sorted.size() * ROW;
        SvgCanvas canvas = new SvgCanvas(WIDTH, bottom + 54, title, subtitle);
        Axis axis = axis(sorted, left, right);
        for (double tick : axis.ticks()) {
            canvas.grid(axis.coordinate(tick), TOP, axis.coordinate(tick), bottom);
            canvas.note(unit.format(tick), axis.coordinate(tick), bottom + 18, Anchor.MIDDLE);
        }
        canvas.frame(left, bottom, right, bottom);
        canvas.note(scale(unit, axis), (left + right) / 2.0, bottom + 40, Anchor.MIDDLE);
        double y = TOP + ROW / 2.0;
        for (Series each : sorted) {
            Spread spread = each.values().firstEntry().getValue();
            canvas.label(each.label(), left - 14, y + 4, Anchor.END);
            canvas.spread(each.family(), axis.coordinate(spread.min()), y, axis.coordinate(spread.max()), y);
            canvas.point(each.family(), axis.coordinate(spread.median()), y, 5);
            canvas.note(unit.format(spread.median()), WIDTH - 12, y + 4, Anchor.END);
            y += ROW;
        }
        return canvas.svg();
    }

    /**
     * Draws one line per series.
     *
     * @param parameter the name of the parameter on the x-axis
     * @param point formats a value of the parameter
     */
    static String lines(
            String title,
            String subtitle,
            Unit unit,
            String parameter,
            IntFunction<String> point,
            List<Series> series) {
        int left = 84;
        int right = WIDTH - 284;
        int bottom = BOTTOM;
        SvgCanvas canvas = new SvgCanvas(WIDTH, bottom + 56, title, subtitle);
        Axis yAxis = axis(series, bottom, TOP);
        List<Integer> points = series.stream()
                .flatMap(each -> each.values().keySet().stream())
                .distinct()
                .sorted()
                .toList();
        Axis xAxis = Axis.at(points.stream().map(Integer::doubleValue).toList(), left + 12, right - 12);
        for (double tick : yAxis.ticks()) {
            canvas.grid(left, yAxis.coordinate(tick), right, yAxis.coordinate(tick));
            canvas.note(unit.format(tick), left - 8, yAxis.coordinate(tick) + 4, Anchor.END);
        }
        for (int each : points) {
            canvas.frame(xAxis.coordinate(each), bottom, xAxis.coordinate(each), bottom + 4);
            canvas.note(point.apply(each), xAxis.coordinate(each), bottom + 18, Anchor.MIDDLE);
        }
        canvas.frame(left, bottom, right, bottom);
        canvas.note(parameter + " (logarithmic)", (left + right) / 2.0, bottom + 40, Anchor.MIDDLE);
        canvas.verticalNote(scale(unit, yAxis), 20, (TOP + bottom) / 2.0);
        series.forEach(each -> line(canvas, each, xAxis, yAxis));
        legend(canvas, series, yAxis, right + 14);
        return canvas.svg();
    }

    private static void line(SvgCanvas canvas, Series series, Axis xAxis, Axis yAxis) {
        canvas.path(
                series.family(),
                series.values().entrySet().stream()
                        .map(each -> String.format(
                                Locale.ROOT,
                                "%.1f,%.1f",
                                xAxis.coordinate(each.getKey()),
                                yAxis.coordinate(each.getValue().median())))
                        .collect(Collectors.joining(" ")));
        for (Map.Entry<Integer, Spread> each : series.values().entrySet()) {
            double x = xAxis.coordinate(each.getKey());
            Spread spread = each.getValue();
            canvas.spread(series.family(), x, yAxis.coordinate(spread.min()), x, yAxis.coordinate(spread.max()));
            canvas.point(series.family(), x, yAxis.coordinate(spread.median()), 3.5);
        }
    }

    /** Places each label next to the end of its line and moves overlapping labels apart. */
    private static void legend(SvgCanvas canvas, List<Series> series, Axis yAxis, double x) {
        List<Series> sorted = new ArrayList<>(series);
        sorted.sort(Comparator.comparing(each -> end(each, yAxis)));
        double[] positions =
                sorted.stream().mapToDouble(each -> end(each, yAxis)).toArray();
        for (int i = 1; i < positions.length; i++) {
            positions[i] = Math.max(positions[i], positions[i - 1] + 18);
        }
        double lowest = BOTTOM;
        for (int i = positions.length - 1; i >= 0; i--) {
            positions[i] = Math.min(positions[i], lowest);
            lowest = positions[i] - 18;
        }
        for (int i = 0; i < positions.length; i++) {
            Series each = sorted.get(i);
            canvas.path(
                    each.family(),
                    String.format(Locale.ROOT, "%.1f,%.1f %.1f,%.1f", x, positions[i], x + 22, positions[i]));
            canvas.point(each.family(), x + 11, positions[i], 3.5);
            canvas.label(each.label(), x + 28, positions[i] + 4, Anchor.START);
        }
    }

    private static double end(Series series, Axis yAxis) {
        return yAxis.coordinate(series.values().lastEntry().getValue().median());
    }

    private static Axis axis(List<Series> series, double from, double to) {
        List<Double> values = series.stream()
                .flatMap(each -> each.values().values().stream())
                .flatMap(spread -> List.of(spread.min(), spread.max()).stream())
                .toList();
        return Axis.of(Collections.min(values), Collections.max(values), from, to);
    }

    private static String scale(Unit unit, Axis axis) {
        return unit.quantity() + (axis.isLogarithmic() ? " (logarithmic)" : "");
    }
}
