package io.distsync.soak;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Synthetic samples and outcomes for tests. */
final class Samples {

    private Samples() {}

    static Sample sample(long second, int megabytes, int keys) {
        return new Sample(
                second, "load", (long) megabytes << 20, true, 40, 30, 10, 8, 60, keys, 5, 1 << 20, 100, 1_000, 3, 2);
    }

    static Outcome outcome(Plan.Mode mode, Sample first, Sample last) {
        Plan plan = Plan.of(mode, Duration.ofMinutes(60), 1);
        return new Outcome(
                plan,
                "Redis 7",
                new EventCounts(),
                new EventCounts(),
                new EventCounts(),
                Map.of("main", 1),
                List.of(first, last),
                Run.bounds(plan, first, last),
                List.of(),
                List.of());
    }
}
