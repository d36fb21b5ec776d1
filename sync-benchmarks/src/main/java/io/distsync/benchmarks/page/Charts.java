package io.distsync.benchmarks.page;

import io.distsync.benchmarks.runner.Spread;
import io.distsync.benchmarks.runner.Timeline;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Draws the charts of the page as SVG. Both have a logarithmic scale. */
final class Charts {

    private static final int WIDTH = 760;
    private static final String FASTER = "#1f6feb";
    private static final String SLOWER = "#bc4c00";

    private final StringBuilder svg = new StringBuilder();

    private Charts(String title, int height) {
        add(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif' font-size='12'>",
                WIDTH, height);
        add("<rect width='100%%' height='100%%' fill='white'/>");
        add("<text x='12' y='22' font-size='14' font-weight='bold'>%s</text>", title);
    }

    /** Draws a bar for the speed-up of each row, and a dot for its first ten seconds. */
    static String speedUps(List<MeasuredRow> rows) {
        int top = 62;
        int bottom = top + 18 * rows.size();
        Charts chart = new Charts("Speed-up against the best alternative (bar: steady, dot: first 10 s)", bottom + 12);
        DoubleUnaryOperator x = speedUp -> 470 + 100 * Math.max(-2.3, Math.min(2.3, Math.log10(speedUp)));
        for (double tick : List.of(0.01, 0.1, 1.0, 10.0, 100.0)) {
            chart.line(x.applyAsDouble(tick), top - 6, x.applyAsDouble(tick), bottom);
            chart.text(x.applyAsDouble(tick), top - 12, "middle", "black", Spread.format(tick) + " ×");
        }
        int y = top;
        for (MeasuredRow row : rows) {
            double speedUp = row.speedUp().median();
            double end = x.applyAsDouble(speedUp);
            double one = x.applyAsDouble(1);
            chart.text(
                    12,
                    y + 12,
                    "start",
                    "black",
                    row.row().workload() + ", " + row.row().mode());
            chart.add(
                    "<rect x='%.1f' y='%d' width='%.1f' height='12' fill='%s'/>",
                    Math.min(one, end), y + 2, Math.abs(end - one), speedUp < 1 ? SLOWER : FASTER);
            chart.add(
                    "<circle cx='%.1f' cy='%d' r='3' fill='black' stroke='white'/>",
                    x.applyAsDouble(row.firstSpeedUp()), y + 8);
            chart.text(WIDTH - 12, y + 12, "end", "black", MeasuredRow.round(speedUp));
            y += 18;
        }
        return chart.end();
    }

    /** Draws the rates of distsync and the best peer from the start of their JVM. */
    static String warmUp(MeasuredRow row) {
        Charts chart =
                new Charts(row.row().workload() + ", " + row.row().mode() + ": updates per second in a fresh JVM", 280);
        DoubleUnaryOperator x = second -> 80 + 560 * second / MeasuredRow.SECONDS;
        DoubleUnaryOperator y = rate -> 250 - 50 * Math.max(0, Math.min(4, Math.log10(rate) - 2));
        for (double rate = 100; rate <= 1e6; rate *= 10) {
            chart.line(80, y.applyAsDouble(rate), 640, y.applyAsDouble(rate));
            chart.text(72, y.applyAsDouble(rate) + 4, "end", "black", Spread.format(rate));
        }
        for (int second = 0; second <= MeasuredRow.SECONDS; second += 10) {
            chart.text(x.applyAsDouble(second), 268, "middle", "black", second + " s");
        }
        Timeline timeline = row.timeline();
        for (int contender : List.of(0, row.bestPeer())) {
            List<Double> rates = timeline.values().get(contender);
            String colour = contender == 0 ? FASTER : SLOWER;
            String points = IntStream.range(0, rates.size())
                    .mapToObj(round ->
                            Math.round(x.applyAsDouble(timeline.seconds().get(round))) + ","
                                    + Math.round(y.applyAsDouble(rates.get(round))))
                    .collect(Collectors.joining(" "));
            chart.add("<polyline points='%s' fill='none' stroke='%s' stroke-width='2'/>", points, colour);
            chart.text(
                    648,
                    y.applyAsDouble(rates.get(rates.size() - 1)) + 4,
                    "start",
                    colour,
                    timeline.contenders().get(contender));
        }
        return chart.end();
    }

    private void line(double x1, double y1, double x2, double y2) {
        add("<path d='M%.0f %.0fL%.0f %.0f' stroke='#ccc'/>", x1, y1, x2, y2);
    }

    private void text(double x, double y, String anchor, String colour, String text) {
        add("<text x='%.0f' y='%.0f' text-anchor='%s' fill='%s'>%s</text>", x, y, anchor, colour, text);
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
    private void add(String format, Object... arguments) {
        svg.append(String.format(Locale.ROOT, format, arguments)).append('\n');
    }

    private String end() {
        return svg + "</svg>\n";
    }
}
