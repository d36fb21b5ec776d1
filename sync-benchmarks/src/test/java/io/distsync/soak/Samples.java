package io.distsync.soak;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Synthetic samples and outcomes for tests. */
final class Samples {

    private Samples() {}

    static Sample sample(int heapMegabytes, int diskMegabytes) {
        return new Sample(
                0, 1_000, Map.of(Resource.HEAP, (long) heapMegabytes << 20, Resource.DISK, (long) diskMegabytes << 20));
    }

    static Outcome outcome(Duration length, List<Sample> firstHalf, List<Sample> secondHalf) {
        return new Outcome(
                Plan.of(Plan.Mode.REDIS, length, 1),
                "Redis 7",
                new EventCounts(),
                new EventCounts(),
                new EventCounts(),
                new EventCounts(),
                Map.of("main", 1),
                Stream.concat(firstHalf.stream(), secondHalf.stream()).toList(),
                Level.of(firstHalf, secondHalf),
                List.of(),
                List.of());
    }
}
