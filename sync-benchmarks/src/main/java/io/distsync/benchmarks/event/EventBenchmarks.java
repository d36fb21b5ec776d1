package io.distsync.benchmarks.event;

import java.io.IOException;
import java.util.Locale;
import java.util.function.Consumer;

/** Runs measurements of the event store. Each argument is {@code append:EVENTS}, {@code replay:EVENTS:MODE:PER_APPEND} or {@code follow:EVENTS:MODE:PER_APPEND}. */
public final class EventBenchmarks {

    private EventBenchmarks() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        for (String argument : arguments) {
            run(argument, System.out::println);
        }
    }

    static void run(String measurement, Consumer<String> out) throws IOException, InterruptedException {
        if (!measurement.matches("append:[1-9]\\d*|(replay|follow):[1-9]\\d*:(local|redis|kafka|raft):[1-9]\\d*")) {
            throw new IllegalArgumentException(
                    "expected append:EVENTS, replay:EVENTS:MODE:PER_APPEND or follow:EVENTS:MODE:PER_APPEND, but got "
                            + measurement);
        }
        out.accept(measurement);
        String[] parts = measurement.toUpperCase(Locale.ROOT).split(":", -1);
        int events = Integer.parseInt(parts[1]);
        switch (parts[0]) {
            case "APPEND" -> new AppendRates(events).measure(out);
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
