package io.distsync.benchmarks.page;

import io.distsync.benchmarks.runner.ChildProcess;
import io.distsync.benchmarks.runner.Rounds;
import io.distsync.benchmarks.runner.Spread;
import io.distsync.benchmarks.runner.Timeline;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import tools.jackson.databind.json.JsonMapper;

/** A row with its figures from a store on loopback. */
record MeasuredRow(Row row, Timeline timeline) {

    static final String HEADER = """
            | Workload | Mode | distsync | Usual code | Speed-up | Strongest peer | Speed-up |
            |---|---|---|---|---|---|---|""";

    /** The options of every measuring JVM. */
    static final List<String> JVM = List.of("-Xms2g", "-Xmx2g");

    private static final int USUAL = 1;
    private static final int FIRST_SECONDS = 10;
    private static final Duration TURN = Duration.ofMillis(250);

    /** Runs the rows of each mode in a new JVM, and returns them in the order of the table. */
    static List<MeasuredRow> measureAll(int percent, PrintStream out) {
        List<MeasuredRow> rows = new ArrayList<>();
        for (String mode : Row.ALL.stream().map(Row::mode).distinct().toList()) {
            try (ChildProcess child = new ChildProcess(JVM, MeasuredRow.class, String.valueOf(percent))) {
                for (Row row : Row.inMode(mode)) {
                    MeasuredRow measured = new MeasuredRow(
                            row, JsonMapper.shared().readValue(child.call(row.comparison()), Timeline.class));
                    out.println(measured.steady().markdown());
                    rows.add(measured);
                }
            }
        }
        rows.sort(Comparator.comparingInt(measured -> Row.ALL.indexOf(measured.row)));
        return rows;
    }

    /** Runs in the child JVM. The argument scales the durations in percent, and a command is the name of a comparison. */
    public static void main(String[] arguments) {
        ChildProcess.serve(() -> name -> {
            Row row = Row.named(name);
            Duration length =
                    row.length().multipliedBy(Long.parseLong(arguments[0])).dividedBy(100);
            return JsonMapper.shared().writeValueAsString(Rounds.timeline(row.select(), TURN, length));
        });
    }

    /** Returns the last third of the run. */
    MeasuredRow steady() {
        return new MeasuredRow(row, timeline.between(Collections.max(timeline.seconds()) * 2 / 3, Double.MAX_VALUE));
    }

    MeasuredRow firstSeconds() {
        return new MeasuredRow(row, timeline.between(0, FIRST_SECONDS));
    }

    Spread speedUp() {
        return timeline.speedUp(timeline.bestPeer());
    }

    String markdown() {
        int strongest = timeline.bestPeer();
        return "| %s | %s | %s | %s | %s |"
                .formatted(
                        row.workload(),
                        row.mode(),
                        timeline.median(0),
                        cells(USUAL),
                        strongest == USUAL ? "the same | " : cells(strongest));
    }

    private String cells(int peer) {
        return "%s %s | %s"
                .formatted(timeline.contenders().get(peer), timeline.median(peer), cell(timeline.speedUp(peer)));
    }

    static String cell(Spread speedUp) {
        return "**%s** (%s–%s)".formatted(round(speedUp.median()), round(speedUp.min()), round(speedUp.max()));
    }

    /** Keeps two significant digits, because a third would be noise. */
    static String round(double value) {
        return Spread.format(new BigDecimal(value, new MathContext(2)).doubleValue());
    }
}
