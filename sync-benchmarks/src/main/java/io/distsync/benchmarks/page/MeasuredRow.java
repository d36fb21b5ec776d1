package io.distsync.benchmarks.page;

import io.distsync.benchmarks.runner.ChildProcess;
import io.distsync.benchmarks.runner.Rounds;
import io.distsync.benchmarks.runner.Spread;
import io.distsync.benchmarks.runner.Timeline;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.json.JsonMapper;

/** A row with its figures from a fresh JVM. */
record MeasuredRow(Row row, Timeline timeline) {

    static final String HEADER = """
            | Workload | Mode | distsync | Best alternative | Speed-up | First 10 s |
            |---|---|---|---|---|---|""";

    /** The options of every measuring JVM. */
    static final List<String> JVM = List.of("-Xms2g", "-Xmx2g");

    static final int SECONDS = 30;

    private static final int FIRST_SECONDS = 10;
    private static final int WARM_UP_SECONDS = 20;
    private static final Duration TURN = Duration.ofMillis(400);

    /** Runs the row in a new JVM. */
    static Timeline measure(Row row) {
        try (ChildProcess child = new ChildProcess(JVM, MeasuredRow.class)) {
            return JsonMapper.shared().readValue(child.call(row.comparison()), Timeline.class);
        }
    }

    /** Runs in the child JVM. A command is the name of a comparison. */
    public static void main(String[] arguments) {
        ChildProcess.serve(() -> name -> JsonMapper.shared()
                .writeValueAsString(Rounds.timeline(Row.named(name).select(), TURN, Duration.ofSeconds(SECONDS))));
    }

    private Timeline steady() {
        return timeline.between(WARM_UP_SECONDS, Double.MAX_VALUE);
    }

    int bestPeer() {
        return steady().bestPeer();
    }

    Spread speedUp() {
        return steady().speedUp(bestPeer());
    }

    double firstSpeedUp() {
        return timeline.between(0, FIRST_SECONDS).speedUp(bestPeer()).median();
    }

    String markdown() {
        Spread speedUp = speedUp();
        return "| %s | %s | %s | %s %s | **%s** (%s–%s) | %s |"
                .formatted(
                        row.workload(),
                        row.mode(),
                        steady().median(0),
                        timeline.contenders().get(bestPeer()),
                        steady().median(bestPeer()),
                        round(speedUp.median()),
                        round(speedUp.min()),
                        round(speedUp.max()),
                        round(firstSpeedUp()));
    }

    /** Keeps two significant digits, because a third would be noise. */
    static String round(double value) {
        return Spread.format(new BigDecimal(value, new MathContext(2)).doubleValue());
    }
}
