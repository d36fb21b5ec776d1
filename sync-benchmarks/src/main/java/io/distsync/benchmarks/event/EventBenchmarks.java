package io.distsync.benchmarks.event;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** Runs measurements of the event store. {@link #USAGE} describes each argument. */
public final class EventBenchmarks {

    private static final String CONTENDERS = "script|commands|axon|nodes|local";
    private static final String USAGE = "append:EVENTS:STREAMS[:" + CONTENDERS
            + "]..., read:EVENTS:STREAMS or replay|follow:EVENTS:MODE:PER_APPEND";
    private static final String SYNTAX = ("append:N:N(:(" + CONTENDERS
                    + "))*|read:N:N|(replay|follow):N:(local|redis|kafka|raft):N")
            .replace("N", "[1-9]\\d*");

    private EventBenchmarks() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        for (String argument : arguments) {
            run(argument, System.out::println);
        }
    }

    static void run(String measurement, Consumer<String> out) throws IOException, InterruptedException {
        if (!measurement.matches(SYNTAX)) {
            throw new IllegalArgumentException("expected " + USAGE + ", but got " + measurement);
        }
        out.accept(measurement);
        String[] parts = measurement.toUpperCase(Locale.ROOT).split(":", -1);
        int events = Integer.parseInt(parts[1]);
        switch (parts[0]) {
            case "APPEND" ->
                new AppendRates(events, Integer.parseInt(parts[2]))
                        .compareWith(List.of(parts).subList(3, parts.length), out);
            case "READ" -> StreamReads.measure(events, Integer.parseInt(parts[2]), out);
            case "REPLAY" -> Replay.measure(Deployment.Mode.valueOf(parts[2]), events, Integer.parseInt(parts[3]), out);
            default ->
                ProjectionLag.measure(Deployment.Mode.valueOf(parts[2]), events, Integer.parseInt(parts[3]), out);
        }
    }

    static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    static void verify(long expectedEvents, long actualEvents) {
        if (actualEvents != expectedEvents) {
            throw new IllegalStateException("expected " + expectedEvents + " events, but found " + actualEvents);
        }
    }
}
