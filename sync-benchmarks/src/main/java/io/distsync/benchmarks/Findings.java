package io.distsync.benchmarks;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Collects the measurements of one {@link Question} and renders them as Markdown, SVG and CSV. */
final class Findings {

    private final Question question;
    private final Map<Competitor, NavigableMap<Integer, List<Double>>> values = new LinkedHashMap<>();

    Findings(Question question) {
        this.question = question;
        question.competitors().forEach(competitor -> values.put(competitor, new TreeMap<>()));
    }

    void add(Competitor competitor, int point, double value) {
        at(competitor).computeIfAbsent(point, absent -> new ArrayList<>()).add(value);
    }

    private NavigableMap<Integer, List<Double>> at(Competitor competitor) {
        return Objects.requireNonNull(values.get(competitor), competitor::label);
    }

    /** Returns the heading, the chart links and the table. */
    String markdown(String folder) {
        StringBuilder text = new StringBuilder("### " + question.title() + "\n");
        for (String name : charts().keySet()) {
            text.append("\n![")
                    .append(question.title())
                    .append("](")
                    .append(folder)
                    .append('/')
                    .append(name)
                    .append(")\n");
        }
        List<Integer> points = measuredPoints();
        text.append("\n| ").append(question.parameter() == null ? "" : question.parameter());
        points.forEach(point -> text.append(" | ")
                .append(question.parameter() == null ? "" : question.point().apply(point)));
        text.append(" |\n|").append("---|".repeat(points.size() + 1)).append('\n');
        for (Competitor competitor : question.competitors()) {
            text.append("| ").append(competitor.label());
            for (int point : points) {
                List<Double> found = at(competitor).get(point);
                text.append(" | ").append(found == null ? "" : question.unit().format(Spread.of(found)));
            }
            text.append(" |\n");
        }
        return text.toString();
    }

    private List<Integer> measuredPoints() {
        return values.values().stream()
                .flatMap(each -> each.keySet().stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the SVG charts by file name. */
    Map<String, String> charts() {
        Map<String, String> charts = new LinkedHashMap<>();
        List<Integer> points = measuredPoints();
        for (int point : question.compared()) {
            if (points.contains(point)) {
                charts.put(fileName(question.parameter() == null ? "" : "-" + point), rows(point));
            }
        }
        List<Chart.Series> lines = values.keySet().stream()
                .filter(competitor -> question.parameter() != null
                        && competitor.points().size() > question.compared().size())
                .map(this::series)
                .toList();
        if (!lines.isEmpty()) {
            charts.put(
                    fileName(""),
                    Chart.lines(
                            question.title(),
                            subtitle(),
                            question.unit(),
                            Objects.requireNonNull(question.parameter()),
                            question.point(),
                            lines));
        }
        return charts;
    }

    private String fileName(String suffix) {
        return "overview-" + question.name() + suffix + ".svg";
    }

    private String rows(int point) {
        String title = question.parameter() == null
                ? question.title()
                : question.title() + ": " + question.point().apply(point) + " " + question.parameter();
        List<Chart.Series> series = values.entrySet().stream()
                .filter(each -> each.getValue().containsKey(point))
                .map(each -> new Chart.Series(
                        each.getKey().label(),
                        each.getKey().family(),
                        new TreeMap<>(Map.of(
                                point,
                                Spread.of(Objects.requireNonNull(each.getValue().get(point)))))))
                .toList();
        return Chart.rows(title, subtitle(), question.unit(), question.best(), series);
    }

    private Chart.Series series(Competitor competitor) {
        NavigableMap<Integer, Spread> spreads = new TreeMap<>();
        at(competitor).forEach((point, found) -> spreads.put(point, Spread.of(found)));
        return new Chart.Series(competitor.label(), competitor.family(), spreads);
    }

    private String subtitle() {
        String better = question.unit() == Unit.PER_SECOND ? "Higher is better" : "Lower is better";
        int rounds = values.values().stream()
                .flatMap(each -> each.values().stream())
                .mapToInt(List::size)
                .max()
                .orElse(0);
        return better + ". Median of " + rounds + (rounds == 1 ? " round" : " rounds") + ", with minimum and maximum.";
    }

    static final String CSV_HEADING = "question;contender;point;unit;round;value\n";

    /** Returns one line per measurement. */
    String csv() {
        return values.entrySet().stream()
                .flatMap(competitor -> competitor.getValue().entrySet().stream()
                        .map(point -> lines(competitor.getKey(), point.getKey(), point.getValue())))
                .collect(Collectors.joining());
    }

    private String lines(Competitor competitor, int point, List<Double> found) {
        StringBuilder text = new StringBuilder();
        for (int round = 0; round < found.size(); round++) {
            text.append(String.format(
                    Locale.ROOT,
                    "%s;%s;%d;%s;%d;%.1f\n",
                    question.name(),
                    competitor.label(),
                    point,
                    question.unit(),
                    round + 1,
                    found.get(round)));
        }
        return text.toString();
    }
}
