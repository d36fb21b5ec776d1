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
    private static final Duration TURN = Duration.ofMillis(250);

    /** Runs the modes of the rows, each in a new JVM, and returns their lines of the table. */
    static List<String> measure(List<Row> rows, int percent, PrintStream out) {
        rows.forEach(Row::select); // fails at once if a row lacks etcd
        List<String> lines = new ArrayList<>();
        for (String mode : rows.stream().map(Row::mode).distinct().toList()) {
            try (ChildProcess child = new ChildProcess(JVM, MeasuredRow.class, String.valueOf(percent))) {
                for (Row row : Row.inMode(mode)) {
                    Timeline timeline = JsonMapper.shared().readValue(child.call(row.comparison()), Timeline.class);
                    String line = new MeasuredRow(row, timeline).steady().markdown();
                    out.println(line);
                    lines.add(line);
                }
            }
        }
        return lines;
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

    /** Returns the workload and the mode of a line of the table. */
    static String label(String line) {
        return line.replaceFirst("\\| (.+?) \\| (.+?) \\|.*", "$1, $2");
    }

    /** Returns the speed-up against the strongest peer, which is the last bold figure of a line of the table. */
    static double speedUp(String line) {
        return Double.parseDouble(
                line.replaceFirst(".*\\*\\*(.+)\\*\\*.*", "$1").replace(",", ""));
    }

    String markdown() {
        int strongest = timeline.bestPeer();
        return "%s %s | %s | %s |"
                .formatted(
                        row.firstCells(),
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
