package io.distsync.benchmarks.page;

import io.distsync.benchmarks.runner.Spread;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleFunction;
import java.util.function.DoubleUnaryOperator;
import java.util.function.ToDoubleBiFunction;
import java.util.stream.Collectors;

/** Draws the charts of the page as SVG. */
final class Charts {

    private static final int WIDTH = 760;
    private static final String FASTER = "#1f6feb";
    private static final String SLOWER = "#bc4c00";

    /** The colours of distsync and its peer. */
    private static final List<String> CONTENDERS = List.of(FASTER, "#8c959f");

    private static final int PANEL_WIDTH = 340;
    private static final int BAR_WIDTH = 33;
    private static final int BAR_HEIGHT = 120;
    private static final int SERIES_HEIGHT = 225;

    /** The fleets of one store, by ascending number of nodes. */
    record Series(String store, List<FleetRow> rows) {}

    private final StringBuilder svg = new StringBuilder();

    private Charts(String title, int height) {
        add(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif' font-size='12'>",
                WIDTH, height);
        add("<rect width='100%%' height='100%%' fill='white'/>");
        add("<text x='12' y='22' font-size='14' font-weight='bold'>%s</text>", title);
    }

    /** Draws a bar for the speed-up of each row of the table without a delay, on a logarithmic scale. */
    static String speedUps(List<String> rows) {
        int top = 62;
        int bottom = top + 18 * rows.size();
        Charts chart = new Charts("Speed-up against the strongest peer, without a delay", bottom + 12);
        DoubleUnaryOperator x = speedUp -> 470 + 100 * Math.max(-2.3, Math.min(2.3, Math.log10(speedUp)));
        for (double tick : List.of(0.01, 0.1, 1.0, 10.0, 100.0)) {
            chart.line(x.applyAsDouble(tick), top - 6, x.applyAsDouble(tick), bottom);
            chart.text(x.applyAsDouble(tick), top - 12, "middle", "black", Spread.format(tick) + " ×");
        }
        int y = top;
        for (String row : rows) {
            double speedUp = MeasuredRow.speedUp(row);
            double end = x.applyAsDouble(speedUp);
            double one = x.applyAsDouble(1);
            chart.text(12, y + 12, "start", "black", MeasuredRow.label(row));
            chart.add(
                    "<rect x='%.1f' y='%d' width='%.1f' height='12' fill='%s'/>",
                    Math.min(one, end), y + 2, Math.abs(end - one), speedUp < 1 ? SLOWER : FASTER);

            chart.text(WIDTH - 12, y + 12, "end", "black", MeasuredRow.round(speedUp));
            y += 18;
        }
        return chart.end();
    }

    /** Draws the throughput and the slowest call of each store side by side. */
    static String byNodes(List<Series> stores) {
        Charts chart = new Charts(
                "One thread on each node updates the same state, 1 ms from the store",
                35 + SERIES_HEIGHT * stores.size());
        int top = 56;
        for (Series series : stores) {
            chart.legend(top, series);
            chart.panel(12, top + 24, "Updates per second (more is better)", series, FleetRow::rate, Spread::format);
            chart.panel(
                    WIDTH - 12 - PANEL_WIDTH,
                    top + 24,
                    "Slowest call in ms (less is better)",
                    series,
                    FleetRow::slowestMillis,
                    MeasuredRow::round);
            top += SERIES_HEIGHT;
        }
        return chart.end();
    }

    /** Draws a line of the successful calls against the offered ones for each contender. The offered load has a logarithmic scale. */
    static String byLoad(List<List<Peak.Result>> contenders) {
        Charts chart =
                new Charts("Successful calls against offered calls, as multiples of each contender's capacity", 290);
        DoubleUnaryOperator x = factor -> 200 + 430 * Math.log10(factor);
        DoubleUnaryOperator y = share -> 250 - 160 * share;
        for (double tick : List.of(0.0, 0.5, 1.0)) {
            chart.line(50, y.applyAsDouble(tick), x.applyAsDouble(10), y.applyAsDouble(tick));
            chart.text(42, y.applyAsDouble(tick) + 4, "end", "black", String.valueOf(tick));
        }
        contenders
                .get(0)
                .forEach(peak -> chart.text(
                        x.applyAsDouble(peak.factor()), 272, "middle", "black", Spread.format(peak.factor()) + " ×"));
        for (int i = 0; i < contenders.size(); i++) {
            List<Peak.Result> peaks = contenders.get(i);
            String points = peaks.stream()
                    .map(peak -> Math.round(x.applyAsDouble(peak.factor())) + ","
                            + Math.round(y.applyAsDouble(peak.share())))
                    .collect(Collectors.joining(" "));
            chart.add("<polyline points='%s' fill='none' stroke='%s' stroke-width='3'/>", points, CONTENDERS.get(i));
            Peak.Result last = peaks.get(peaks.size() - 1);
            chart.text(
                    x.applyAsDouble(last.factor()) + 10,
                    y.applyAsDouble(last.share()) + 4,
                    "start",
                    "black",
                    last.client().title);
        }
        return chart.end();
    }

    private void legend(int y, Series series) {
        add("<text x='12' y='%d' font-weight='bold'>%s</text>", y, series.store());
        for (int contender = 0; contender < CONTENDERS.size(); contender++) {
            int x = 110 + 90 * contender;
            bar(x, y + 1, 12, 12, contender);
            text(
                    x + 17,
                    y,
                    "start",
                    "black",
                    series.rows().get(0).name(contender) + (contender == 0 ? "" : ", by hand"));
        }
    }

    /** Draws a pair of bars for each number of nodes, on a linear scale from zero. */
    private void panel(
            int left,
            int top,
            String title,
            Series series,
            ToDoubleBiFunction<FleetRow, Integer> figure,
            DoubleFunction<String> label) {
        double max = series.rows().stream()
                .mapToDouble(row -> Math.max(figure.applyAsDouble(row, 0), figure.applyAsDouble(row, 1)))
                .max()
                .orElseThrow();
        int bottom = top + 26 + BAR_HEIGHT;
        text(left, top, "start", "black", title);
        line(left, bottom, left + PANEL_WIDTH, bottom);
        double step = (double) PANEL_WIDTH / series.rows().size();
        double middle = left + step / 2;
        for (FleetRow row : series.rows()) {
            for (int contender = 0; contender < CONTENDERS.size(); contender++) {
                double value = figure.applyAsDouble(row, contender);
                double x = middle + (contender - 1) * (BAR_WIDTH + 2);
                double height = BAR_HEIGHT * value / max;
                bar(x, bottom, BAR_WIDTH, height, contender);
                text(x + BAR_WIDTH / 2.0, bottom - height - 4, "middle", "black", label.apply(value));
            }
            text(middle, bottom + 16, "middle", "black", row.nodes() + (row.nodes() == 1 ? " node" : " nodes"));
            middle += step;
        }
    }

    private void bar(double x, double bottom, int width, double height, int contender) {
        add(
                "<rect x='%.0f' y='%.1f' width='%d' height='%.1f' fill='%s'/>",
                x, bottom - height, width, height, CONTENDERS.get(contender));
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
