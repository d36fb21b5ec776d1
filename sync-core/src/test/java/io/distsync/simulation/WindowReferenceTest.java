package io.distsync.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.ScheduledService;
import io.distsync.SyncService;
import io.distsync.simulation.Traffic.Call;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs generated workloads with the window of requests, and without it as the reference. */
@SlowTest
@FullBuildTest
class WindowReferenceTest {

    private static final long ROUND_TRIPS_TO_OPEN = 4;
    private static final long PROBE_MILLIS = 500;

    /**
     * An idle time, a burst, and then steady calls.
     *
     * @param stallMillis the time for which one topic does not answer, from the burst on
     */
    record Phase(int distanceMillis, int idleMillis, int stallMillis, int burst, int callsPerSecond, int millis) {

        int backlog(int topics, int timeoutMillis) {
            return burst + callsPerSecond * Math.min(stallMillis, timeoutMillis) / 1_000 / topics;
        }
    }

    record Program(int timeoutMillis, int topics, int valueBytes, int writePercent, int headroom, List<Phase> phases) {

        static Program draw(RandomGenerator random) {
            int timeout = oneOf(random, 2_000, 3_000, 5_000, 5_000, 5_000);
            int valueBytes = oneOf(random, 10, 1_000, 10_000, 10_000, 20_000, 100_000);
            int mostCalls = 2_000_000 / valueBytes;
            List<Phase> phases = Stream.generate(() -> new Phase(
                            Math.min(timeout / 7, oneOf(random, 0, 0, 20, 100, 400, 400, 700, 700)),
                            oneOf(random, 0, 0, 0, 500, 3_000, 60_000),
                            oneOf(random, 0, 0, 0, 1_000, 4_000, 20_000),
                            Math.min(mostCalls, oneOf(random, 0, 0, 50, 500)),
                            Math.min(mostCalls, oneOf(random, 2, 30, 60, 200, 200)),
                            oneOf(random, 5_000, 8_000)))
                    .limit(3)
                    .toList();
            return new Program(
                    timeout,
                    oneOf(random, 1, 3, 20, 200),
                    valueBytes,
                    oneOf(random, 0, 0, 20, 100),
                    oneOf(random, 2, 2, 5, 100),
                    phases);
        }

        /** Returns the capacity, of which the calls within any timeout need at most half. */
        int unitsPerSecond() {
            int calls = phases.stream()
                    .mapToInt(phase ->
                            phase.callsPerSecond + phase.backlog(topics, timeoutMillis) * 1_000 / timeoutMillis)
                    .max()
                    .orElseThrow();
            return headroom * calls * (2 + valueBytes / 1_000);
        }

        /** Returns false for the exceptions of S42: the window needs some round trips to open, and a stalled topic has a backlog. */
        boolean hasTimeToSpare(Call call) {
            long spare = timeoutMillis - call.millis();
            long start = 0;
            for (Phase phase : phases) {
                start += phase.idleMillis;
                long elapsed = call.startMillis() - start;
                boolean meetsPhase = elapsed > -timeoutMillis && elapsed < phase.millis + timeoutMillis;
                long needed = ROUND_TRIPS_TO_OPEN * phase.distanceMillis + PROBE_MILLIS;
                boolean meetsStall = call.topic().equals(Traffic.topic(0))
                        && phase.stallMillis > 0
                        && elapsed + call.millis() + needed > 0
                        && elapsed < phase.stallMillis;
                long spareAfterStall = Math.min(spare, timeoutMillis - (phase.stallMillis - elapsed));
                if ((meetsPhase && spare < needed) || (meetsStall && spareAfterStall < needed + timeoutMillis / 2)) {
                    return false;
                }
                start += phase.millis;
            }
            return true;
        }

        List<Call> run(UnaryOperator<SyncService> variant) {
            try (Simulation world = new Simulation(1)) {
                world.timeout = Duration.ofMillis(timeoutMillis);
                SimulatedNode node =
                        world.start("a", started -> started.link.setDistance(phases.get(0).distanceMillis));
                world.store.setCapacity(unitsPerSecond());
                Traffic traffic = new Traffic(world, variant.apply(node.service), topics, valueBytes);
                traffic.setWritePercent(writePercent);
                for (Phase phase : phases) {
                    world.run(phase.idleMillis);
                    node.link.setDistance(phase.distanceMillis);
                    node.link.stall(Traffic.topic(0)::equals, phase.stallMillis);
                    traffic.burst(phase.burst);
                    traffic.flow(phase.callsPerSecond, phase.millis);
                }
                return traffic.outcomes();
            }
        }

        private static int oneOf(RandomGenerator random, int... values) {
            return values[random.nextInt(values.length)];
        }
    }

    static LongStream seeds() {
        long first = Long.getLong("sync.test.seed", 0);
        return LongStream.range(first, first + Integer.getInteger("sync.test.simulation.seeds", 40));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @DisplayName("S42: below half of the capacity, a call that succeeds without the window succeeds with it")
    void windowFailsNoHealthyCall(long seed) {
        Program program = Program.draw(new SplittableRandom(seed));

        List<Call> reference = program.run(ScheduledService::withoutWindow);
        List<Call> calls = program.run(UnaryOperator.identity());

        assertThat(calls).isNotEmpty().hasSameSizeAs(reference);
        assertThat(reference.stream()
                        .filter(call -> call.failure() == null && program.hasTimeToSpare(call))
                        .map(call -> calls.get(call.number()))
                        .filter(call -> call.failure() != null)
                        .limit(5))
                .as("%s", program)
                .isEmpty();
    }
}
