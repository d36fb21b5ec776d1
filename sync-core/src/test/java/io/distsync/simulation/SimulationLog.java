package io.distsync.simulation;

import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The history of a simulation. Lines are formatted only when they are read, so their arguments must be immutable values. */
public final class SimulationLog {

    record Line(long nanos, String topic, String actor, String format, List<@Nullable Object> arguments) {}

    private final Timeline time;
    private final long startMillis;
    private final List<Line> lines = new ArrayList<>();

    SimulationLog(Timeline time) {
        this.time = time;
        this.startMillis = time.epochMillis();
    }

    /**
     * Adds a line.
     *
     * @param topic the topic that the line concerns, or the empty string for the whole cluster
     */
    public void note(String topic, String actor, String format, @Nullable Object... arguments) {
        lines.add(new Line(time.nanos(), topic, actor, format, Arrays.asList(arguments)));
    }

    List<Line> lines() {
        return lines;
    }

    Stream<String> all() {
        return lines.stream().map(this::text);
    }

    /** Returns the lines about the whole cluster, and the last lines about the topic. */
    Stream<String> about(String topic, int limit) {
        List<Line> ofTopic =
                lines.stream().filter(line -> line.topic().equals(topic)).toList();
        long from = ofTopic.isEmpty()
                ? 0
                : ofTopic.get(Math.max(0, ofTopic.size() - limit)).nanos();
        return lines.stream()
                .filter(line -> line.topic().isEmpty() || (line.topic().equals(topic) && line.nanos() >= from))
                .map(this::text);
    }

    private String text(Line line) {
        Object[] arguments = line.arguments().stream().map(this::readable).toArray();
        return String.format(
                Locale.ROOT,
                "%10.3f ms  %-5s  %s%s",
                line.nanos() / (double) Timeline.NANOS_PER_MILLI,
                line.actor(),
                line.topic().isEmpty() ? "" : line.topic() + ": ",
                String.format(Locale.ROOT, line.format(), arguments));
    }

    /** Shows a version as its revision and the millisecond at which its epoch began. */
    private @Nullable Object readable(@Nullable Object argument) {
        return argument instanceof Version version && !version.isAbsent()
                ? "r" + version.revision() + "/e" + (version.epoch() - startMillis)
                : argument;
    }
}
