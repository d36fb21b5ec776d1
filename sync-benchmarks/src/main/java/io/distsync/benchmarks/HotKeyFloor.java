package io.distsync.benchmarks;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Compares 50 threads that update one state in Redis mode with threads that do little more than park and wake. */
public final class HotKeyFloor {

    private static final List<Way> WAYS = List.of(Way.BATCHED_INCREMENT, Way.PARK_AND_WAKE, Way.OPTIMISTIC_UPDATE);

    private HotKeyFloor() {}

    /** Arguments: warm-up rounds, measured rounds, updates per thread and round. */
    public static void main(String[] arguments) {
        run(Integer.parseInt(arguments[0]), Integer.parseInt(arguments[1]), Integer.parseInt(arguments[2]))
                .forEach(System.out::println);
    }

    static List<String> run(int warmUpRounds, int rounds, int updates) {
        long perRound = (long) HotKey.THREADS * updates;
        try (Fixture fixture = new Fixture(new SharedServers("unused", "unused"));
                Workers workers = new Workers(HotKey.THREADS)) {
            Map<Way, SharedState> states = new EnumMap<>(Way.class);
            WAYS.forEach(way -> states.put(way, fixture.open(way)));
            for (int round = 0; round < warmUpRounds; round++) {
                states.values().forEach(state -> workers.runOnEach(updates, state::increment));
            }
            List<String> lines = AlternatingRounds.compare(rounds, List.of("updates/s"), WAYS, way -> {
                long start = System.nanoTime();
                workers.runOnEach(updates, Objects.requireNonNull(states.get(way))::increment);
                return List.of(perRound * 1e9 / (System.nanoTime() - start));
            });
            states.values().forEach(state -> state.check(perRound * (warmUpRounds + rounds)));
            return lines;
        }
    }
}
